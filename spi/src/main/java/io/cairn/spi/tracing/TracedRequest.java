// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.tracing;

import io.cairn.spi.environment.ThreadSafe;
import java.util.function.Supplier;

/** The span of a traced request. <b>Threads.</b> Any. <b>Blocking.</b> Never. */
@ThreadSafe
public interface TracedRequest {
  /**
   * Runs {@code action}, which calls the store. While it runs, {@link RequestTracer#current}
   * returns this span.
   *
   * @param question the request that is passed to the store. The span takes its attributes from it
   */
  <R> R serve(Object question, Supplier<R> action);

  /** Adds an event to the span. */
  void event(String name);

  /**
   * Returns the trace context as a W3C {@code traceparent}. Another member can use it to continue
   * the trace.
   */
  String context();

  /**
   * Ends the span; further calls have no effect.
   *
   * @param code the gRPC status code of the response, 0 for success
   */
  void end(int code);
}
