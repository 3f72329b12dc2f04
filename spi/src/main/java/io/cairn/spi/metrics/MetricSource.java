// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.metrics;

import io.cairn.spi.environment.ThreadSafe;

/**
 * A server component that publishes metrics (M1-M4).
 *
 * <p><b>Threads.</b> {@link #collect} is called by one thread at a time (M4), concurrently with the
 * component's other work. <b>Failure.</b> An exception is logged, and the other sources are still
 * collected.
 */
@ThreadSafe
@FunctionalInterface
public interface MetricSource {
  /** Reports the current values to {@code sink}, which must not be used after the call. */
  void collect(MetricSink sink);
}
