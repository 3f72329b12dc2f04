// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.metrics;

import io.cairn.spi.environment.ThreadSafe;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;

/** All metric sources of one server, in the order in which the server's components were started. */
@ThreadSafe
public final class MetricRegistry {
  private record Entry(MetricSource source, MetricSource wrapper) {}

  private final List<Entry> entries = new CopyOnWriteArrayList<>();

  /** Registers {@code part} if it is a {@link MetricSource} and is not registered yet. */
  public void add(Object part) {
    if (part instanceof MetricSource source) {
      add(source, source);
    }
  }

  /** Registers {@code source} if it is not registered yet. It is called through {@code wrapper}. */
  @SuppressWarnings("ReferenceEquality") // Equal sources may measure different components.
  public void add(MetricSource source, MetricSource wrapper) {
    if (entries.stream().noneMatch(each -> each.source() == source)) {
      entries.add(new Entry(source, wrapper));
    }
  }

  /**
   * Collects the metrics from all sources.
   *
   * @param failed called with the source and its exception if a source throws. An {@link Error} is
   *     wrapped in an exception. The values that the source had already reported are kept.
   */
  public void collect(MetricSink sink, BiConsumer<MetricSource, RuntimeException> failed) {
    for (Entry entry : entries) {
      MetricSource source = entry.source();
      try {
        entry.wrapper().collect(sink);
      } catch (RuntimeException e) {
        failed.accept(source, e);
      } catch (Error e) {
        // A source can throw an Error, for example if a class is missing at run time. Metrics must
        // never stop a member.
        failed.accept(source, new IllegalStateException(e.toString(), e));
      }
    }
  }
}
