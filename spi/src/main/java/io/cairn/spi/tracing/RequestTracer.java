// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.tracing;

import io.cairn.spi.environment.ThreadSafe;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Traces client requests.
 *
 * <p><b>Threads.</b> Any. <b>Blocking.</b> Never: spans are sent in the background, and dropped if
 * they cannot be sent.
 */
@ThreadSafe
public interface RequestTracer {
  /** The tracer that is used when tracing is disabled. */
  RequestTracer OFF =
      new RequestTracer() {
        @Override
        public boolean isOn() {
          return false;
        }

        @Override
        public @Nullable TracedRequest begin(
            String method, Function<String, @Nullable String> headers) {
          return null;
        }

        @Override
        public @Nullable TracedRequest resume(String name, String context) {
          return null;
        }

        @Override
        public @Nullable TracedRequest current() {
          return null;
        }
      };

  /**
   * Whether any request may be traced. The result must be constant and cheap, because it is checked
   * for each request.
   */
  boolean isOn();

  /**
   * Starts the span of a client's call, if the call is sampled.
   *
   * @param method the full method name, such as {@code etcdserverpb.KV/Put}
   * @param headers finds the value of a header by its name in lower case
   * @return null if the call is not sampled
   */
  @Nullable TracedRequest begin(String method, Function<String, @Nullable String> headers);

  /**
   * Continues the trace of a request that another member has received from a client.
   *
   * @param name the name of the span, which says what this member does for the request
   * @param context the result of {@link TracedRequest#context} on the other member
   * @return null if the request is not traced
   */
  @Nullable TracedRequest resume(String name, String context);

  /** The traced request that this thread is serving, or null. */
  @Nullable TracedRequest current();
}
