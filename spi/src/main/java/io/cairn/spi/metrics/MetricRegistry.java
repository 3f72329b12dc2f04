// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.metrics;

import io.cairn.spi.environment.ThreadSafe;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;

/** All metric sources of one server, in the order in which the server's components were started. */
@ThreadSafe
public final class MetricRegistry {
  private final List<MetricSource> sources = new CopyOnWriteArrayList<>();

  /** Registers {@code part} if it is a {@link MetricSource} and is not registered yet. */
  @SuppressWarnings("ReferenceEquality") // Equal sources may measure different components.
  public void add(Object part) {
    if (part instanceof MetricSource source && sources.stream().noneMatch(each -> each == part)) {
      sources.add(source);
    }
  }

  /**
   * Collects the metrics from all sources.
   *
   * @param failed called with the source and its exception if a source throws. An {@link Error} is
   *     wrapped in an exception. The values that the source had already reported are kept.
   */
  public void collect(MetricSink sink, BiConsumer<MetricSource, RuntimeException> failed) {
    for (MetricSource source : sources) {
      try {
        source.collect(sink);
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
