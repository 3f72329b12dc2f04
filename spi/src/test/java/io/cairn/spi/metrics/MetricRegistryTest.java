// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class MetricRegistryTest {
  @Test
  void aSourceThatThrowsDoesNotKeepTheOthersFromBeingCollected() {
    MetricRegistry registry = new MetricRegistry();
    List<String> events = new ArrayList<>();
    MetricSource missingClass =
        sink -> {
          throw new NoClassDefFoundError("com/example/Missing");
        };
    MetricSource broken =
        sink -> {
          throw new IllegalArgumentException("broken");
        };
    MetricSource sound = sink -> events.add("collected");
    registry.add(missingClass);
    registry.add(broken);
    registry.add(sound);

    registry.collect(
        new Lines(new ArrayList<>()), (source, failure) -> events.add(failure.getMessage()));

    assertThat(events)
        .containsExactly(
            "java.lang.NoClassDefFoundError: com/example/Missing", "broken", "collected");
  }

  record Row(String report, MetricSource mistake) {}

  static List<Row> mistakes() {
    Histogram times = Histogram.ofSeconds(1.0);
    return List.of(
        new Row("'keep-invoices'", sink -> sink.counter("keep-invoices", "").add(1)),
        new Row("'a.b'", sink -> sink.gauge("a.b", "").add(1)),
        new Row("'2nd'", sink -> sink.histogram("2nd", "").add(times)),
        new Row("''", sink -> sink.summary("", "", 1, 1)),
        new Row("'a:b'", sink -> sink.counter("mine", "").add(1, "a:b", "x")),
        new Row("'__name__'", sink -> sink.counter("mine", "").add(1, "__name__", "x")),
        new Row("'le'", sink -> sink.histogram("mine", "").add(times, "le", "x")),
        new Row("'a' twice", sink -> sink.counter("mine", "").add(1, "a", "x", "a", "y")),
        new Row("without a value", sink -> sink.counter("mine", "").add(1, "a")),
        new Row("as a gauge", sink -> sink.counter("taken", "").add(1)),
        new Row("same labels", sink -> sink.gauge("taken", "").add(1, "b", "2", "a", "1")));
  }

  @ParameterizedTest
  @MethodSource("mistakes")
  void invalidMetricIsDroppedAloneAndReportedOnce(Row row) {
    List<String> reports = new ArrayList<>();
    MetricRegistry registry = new MetricRegistry((source, why) -> reports.add(why));
    registry.add(
        ofAPlugin(sink -> {
          MetricSink.Values later = sink.gauge("taken", "");
          row.mistake().collect(sink);
          later.add(3, "a", "any-text");
        }));
    registry.add((MetricSource) sink -> sink.gauge("taken", "").add(2, "a", "1", "b", "2"));

    for (int scrape = 0; scrape < 2; scrape++) {
      List<String> lines = new ArrayList<>();
      registry.collect(new Lines(lines), (source, failure) -> lines.add(failure.toString()));

      assertThat(lines).containsExactly("taken[a, 1, b, 2] 2.0", "taken[a, any-text] 3.0");
    }
    assertThat(reports).singleElement().asString().contains(row.report());
  }

  @Test
  void sourceThatIsAddedAfterAScrapeIsChecked() {
    MetricRegistry registry = new MetricRegistry();
    List<String> lines = new ArrayList<>();
    registry.add((MetricSource) sink -> sink.gauge("taken", "").add(1));
    registry.collect(new Lines(new ArrayList<>()), (source, failure) -> lines.add("failed"));

    registry.add((MetricSource) sink -> sink.gauge("taken", "").add(2));
    registry.collect(new Lines(lines), (source, failure) -> lines.add("failed"));

    assertThat(lines).containsExactly("taken[] 1.0");
  }

  @Test
  void pluginIsCheckedWhenItIsRegisteredAndItsReportsAreBounded() {
    List<String> reports = new ArrayList<>();
    MetricRegistry registry = new MetricRegistry((source, why) -> reports.add(why));

    registry.add(ofAPlugin(sink -> IntStream.range(0, 999).forEach(i -> sink.gauge("a-" + i, ""))));

    assertThat(reports).hasSize(32);
  }

  /** The class of a proxy is in none of Cairn's packages. */
  private static Object ofAPlugin(MetricSource source) {
    return Proxy.newProxyInstance(
        MetricSource.class.getClassLoader(),
        new Class<?>[] {MetricSource.class},
        (proxy, method, arguments) -> method.invoke(source, arguments));
  }

  private record Lines(List<String> lines) implements MetricSink {
    @Override
    public Values counter(String name, String help) {
      return (value, labels) -> lines.add(name + List.of(labels) + " " + value);
    }

    @Override
    public Values gauge(String name, String help) {
      return counter(name, help);
    }

    @Override
    public Distributions histogram(String name, String help) {
      return (histogram, labels) -> lines.add(name);
    }
  }
}
