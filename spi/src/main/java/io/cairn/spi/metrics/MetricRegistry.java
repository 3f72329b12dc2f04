// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.metrics;

import io.cairn.spi.environment.ThreadSafe;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;

/**
 * All metric sources of one server. A metric that breaks M2 is dropped, and the others are kept.
 * Cairn's own sources are collected first, so that a plugin cannot displace their metrics.
 */
@ThreadSafe
public final class MetricRegistry {
  /** Bounds the reports on a source that keeps making up names. */
  private static final int REPORTS_PER_SOURCE_MAX = 32;

  private record Entry(
      MetricSource source,
      MetricSource wrapper,
      MetricSource called,
      String prefix,
      Set<String> reported) {}

  private final List<Entry> own = new CopyOnWriteArrayList<>();
  private final List<Entry> foreign = new CopyOnWriteArrayList<>();
  private final BiConsumer<MetricSource, String> dropped;
  private final UnaryOperator<MetricSource> confine;

  /** Cairn's own sources, as they were when all of them passed the check. */
  private volatile List<Entry> passed = List.of();

  /** Creates a registry that does not report the metrics that it drops. */
  public MetricRegistry() {
    this((source, why) -> {});
  }

  /**
   * Creates a registry that reports the metrics that it drops.
   *
   * @param dropped called once for each invalid metric, with its source and the reason
   */
  public MetricRegistry(BiConsumer<MetricSource, String> dropped) {
    this(dropped, UnaryOperator.identity());
  }

  /**
   * Creates a registry that also confines the sources that are not Cairn's own (M5).
   *
   * @param confine returns the source through which such a source is collected
   */
  public MetricRegistry(
      BiConsumer<MetricSource, String> dropped, UnaryOperator<MetricSource> confine) {
    this.dropped = dropped;
    this.confine = confine;
  }

  /** Registers {@code part} if it is a {@link MetricSource} and is not registered yet. */
  public void add(Object part) {
    if (part instanceof MetricSource source) {
      add(source, source);
    }
  }

  /**
   * Registers {@code source} if it is not registered yet. It is called through {@code wrapper}. A
   * source that is not Cairn's own is collected once in this call, to check its metrics.
   */
  public void add(MetricSource source, MetricSource wrapper) {
    register(source, wrapper, "");
  }

  /** Like {@link #add(MetricSource, MetricSource)}, but each report names {@code plugin}. */
  public void add(MetricSource source, MetricSource wrapper, String plugin) {
    register(source, wrapper, "in the plugin '" + plugin + "', ");
  }

  /** Removes the source that is called through {@code wrapper}, if there is one. */
  @SuppressWarnings("ReferenceEquality") // Equal sources may measure different components.
  public void remove(MetricSource wrapper) {
    own.removeIf(each -> each.wrapper() == wrapper);
    foreign.removeIf(each -> each.wrapper() == wrapper);
  }

  @SuppressWarnings("ReferenceEquality") // Equal sources may measure different components.
  private void register(MetricSource source, MetricSource wrapper, String prefix) {
    boolean isOwn = source.getClass().getName().startsWith("io.cairn.");
    List<Entry> entries = isOwn ? own : foreign;
    if (entries.stream().noneMatch(each -> each.source() == source)) {
      MetricSource called = isOwn ? wrapper : confine.apply(wrapper);
      Entry entry = new Entry(source, wrapper, called, prefix, ConcurrentHashMap.newKeySet());
      if (!isOwn) {
        // A part may fail before it has started. A failure that lasts is reported by collect.
        collect(entry, checked(entry, new NoSink(), new HashMap<>()), (same, failure) -> {});
      }
      entries.add(entry);
    }
  }

  /**
   * Collects the metrics from all sources.
   *
   * @param failed called with the source and its exception if a source throws. An {@link Error} is
   *     wrapped in an exception. The values that the source had already reported are kept.
   */
  public void collect(MetricSink sink, BiConsumer<MetricSource, RuntimeException> failed) {
    List<Entry> first = List.copyOf(own);
    List<Entry> others = List.copyOf(foreign);
    // The check costs a quarter of a scrape, and Cairn's own names and labels are fixed.
    if (others.isEmpty() && first.equals(passed)) {
      first.forEach(entry -> collect(entry, sink, failed));
      return;
    }
    Map<String, CheckedSink.Family> families = new HashMap<>();
    first.forEach(entry -> collect(entry, checked(entry, sink, families), failed));
    others.forEach(entry -> collect(entry, checked(entry, sink, families), failed));
    if (first.stream().allMatch(entry -> entry.reported().isEmpty())) {
      passed = first;
    }
  }

  private MetricSink checked(
      Entry entry, MetricSink sink, Map<String, CheckedSink.Family> families) {
    return new CheckedSink(sink, families, why -> report(entry, why));
  }

  private static void collect(
      Entry entry, MetricSink sink, BiConsumer<MetricSource, RuntimeException> failed) {
    try {
      entry.called().collect(sink);
    } catch (RuntimeException e) {
      failed.accept(entry.source(), e);
    } catch (Error e) {
      // A source can throw an Error, for example if a class is missing at run time. Metrics must
      // never stop a member.
      failed.accept(entry.source(), new IllegalStateException(e.toString(), e));
    }
  }

  private void report(Entry entry, String why) {
    if (entry.reported().size() < REPORTS_PER_SOURCE_MAX && entry.reported().add(why)) {
      dropped.accept(entry.source(), entry.prefix() + why);
    }
  }

  private static final class NoSink implements MetricSink {
    @Override
    public Values counter(String name, String help) {
      return (value, labels) -> {};
    }

    @Override
    public Values gauge(String name, String help) {
      return counter(name, help);
    }

    @Override
    public Distributions histogram(String name, String help) {
      return (histogram, labels) -> {};
    }
  }
}
