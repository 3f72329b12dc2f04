// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.tracing;

import io.cairn.spi.environment.ThreadSafe;
import java.util.function.Supplier;

/** The span of a traced request. <b>Threads.</b> Any. <b>Blocking.</b> Never. */
@ThreadSafe
public interface TracedRequest {
  /**
   * Runs {@code action}, which calls the store, with this span as {@link RequestTracer#current}.
   *
   * @param question the request as it is passed to the store, for the attributes of the span
   */
  <R> R serve(Object question, Supplier<R> action);

  /** Adds an event to the span. */
  void event(String name);

  /** The context with which another member continues the trace: a W3C {@code traceparent}. */
  String context();

  /**
   * Ends the span; further calls have no effect.
   *
   * @param code the gRPC status code of the response, 0 for success
   */
  void end(int code);
}
