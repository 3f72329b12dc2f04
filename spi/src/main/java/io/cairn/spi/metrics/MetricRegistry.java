// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.metrics;

import io.cairn.spi.environment.ThreadSafe;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;

/** All metric sources of one server, in the order in which the server's parts were started. */
@ThreadSafe
public final class MetricRegistry {
  private final List<MetricSource> sources = new CopyOnWriteArrayList<>();

  /** Adds {@code part} if it publishes metrics and has not been added. */
  @SuppressWarnings(
      "ReferenceEquality") // Compare by identity, because equal sources may measure different
  // parts.
  public void add(Object part) {
    if (part instanceof MetricSource source && sources.stream().noneMatch(each -> each == part)) {
      sources.add(source);
    }
  }

  /**
   * Collects from all sources.
   *
   * @param failed called for a source that throws, with the exception; an {@link Error} is wrapped
   *     in an exception. The values that the source had already reported are kept.
   */
  public void collect(MetricSink sink, BiConsumer<MetricSource, RuntimeException> failed) {
    for (MetricSource source : sources) {
      try {
        source.collect(sink);
      } catch (RuntimeException e) {
        failed.accept(source, e);
      } catch (Error e) {
        // This happens if a class is missing from the runtime, for example. Metrics must never stop
        // a member.
        failed.accept(source, new IllegalStateException(e.toString(), e));
      }
    }
  }
}
