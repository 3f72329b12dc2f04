// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.interceptor;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.plugin.Extension;
import io.cairn.spi.store.Refusal;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * An interceptor that decides without blocking, at once or later (I1-I8). Most plugins implement
 * the simpler {@link Interceptor}.
 *
 * <p>The server starts and stops an interceptor like any other {@link Extension}. Calls to the
 * store that it gets there are not intercepted.
 *
 * <p><b>Threads.</b> Any, including event loops. <b>Blocking.</b> Never: a blocked call stalls
 * other clients, and the timeout cannot end it.
 */
@ThreadSafe
public interface AsyncInterceptor extends Extension {
  /**
   * Starts checking {@code request}.
   *
   * @param workers runs blocking work for this request, and interrupts it after the timeout
   * @return a stage that completes with any value to allow the request, or fails with an exception
   *     from {@link Refusal#because}. Throwing that exception has the same effect
   */
  CompletionStage<?> checkAsync(Request request, Executor workers);

  /**
   * The position among the interceptors; lower numbers run first (I7). The server reads it once.
   */
  default int order() {
    return 0;
  }

  /** How long a check may take, including its wait for a worker (I8). The server reads it once. */
  default Duration timeout() {
    return Duration.ofSeconds(2);
  }
}
