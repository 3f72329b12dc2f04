// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.conformancetests.internal.Timeouts;
import io.cairn.conformancetests.report.Remark;
import io.cairn.conformancetests.report.Rule;
import io.cairn.spi.metrics.MetricRegistry;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.metrics.MetricSource;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.stream.LongStream;
import org.junit.jupiter.api.TestReporter;

/** Checks the metrics of a part (M1 to M4), before and after it has done some work. */
public final class MetricProbe {
  /** The rule under which all kits report this check. */
  public static final String P9 = "P9";

  /** The row for a kit's catalogue. */
  public static final Rule RULE =
      Rule.must(P9, "the metrics of a part keep the rules M1 to M4")
          .withUntested("the prefix and the meaning of a name; a collection that waits briefly");

  /** Work that may change the metrics. */
  public interface Work {
    /** Does the work. */
    void run() throws Exception;
  }

  private MetricProbe() {}

  /** Throws an {@link AssertionError} if {@code part} has metrics that break a rule. */
  public static void examine(Object part, TestReporter reporter, Work work) throws Exception {
    if (!(part instanceof MetricSource)) {
      Remark.NOT_APPLICABLE.publish(reporter, "the part is not a MetricSource");
      return;
    }
    Scrape before = scrape(part);
    work.run();
    // The second of these shows a counter that each collection resets.
    for (Scrape after : List.of(scrape(part), scrape(part))) {
      assertThat(after.types).as("M1: the metrics that are declared").isEqualTo(before.types);
      before.counts.forEach((series, count) ->
          assertThat(after.counts.getOrDefault(series, count))
              .as("M3: the counter %s", series)
              .isGreaterThanOrEqualTo(count));
      before = after;
    }
  }

  private static Scrape scrape(Object part) {
    Set<String> dropped = new LinkedHashSet<>();
    MetricRegistry registry = new MetricRegistry((_, why) -> dropped.add(why));
    Scrape scrape = new Scrape();
    List<RuntimeException> failures = new ArrayList<>();
    // As a source of the kit's own, the part is collected only once.
    registry.add((MetricSource) sink -> ((MetricSource) part).collect(sink));
    FutureTask<Void> collecting =
        new FutureTask<>(() -> registry.collect(scrape, (_, e) -> failures.add(e)), null);
    Thread.ofPlatform().daemon().start(collecting);
    assertThat(collecting)
        .as("M4: a collection, which must not wait")
        .succeedsWithin(Timeouts.EVENT);
    if (!failures.isEmpty()) {
      throw new AssertionError("M1: collect throws " + failures.getFirst(), failures.getFirst());
    }
    assertThat(dropped).as("M2: the metrics that the server would drop").isEmpty();
    return scrape;
  }

  private static final class Scrape implements MetricSink {
    private final Map<String, String> types = new TreeMap<>();
    private final Map<String, Double> counts = new TreeMap<>();

    @Override
    public Values counter(String name, String help) {
      types.put(name, "counter");
      return (value, labels) -> counts.put(name + List.of(labels), value);
    }

    @Override
    public Values gauge(String name, String help) {
      types.put(name, "gauge");
      return (_, _) -> {};
    }

    @Override
    public Distributions histogram(String name, String help) {
      types.put(name, "histogram");
      return (histogram, labels) ->
          counts.put(name + List.of(labels), (double) LongStream.of(histogram.counts()).sum());
    }
  }
}
