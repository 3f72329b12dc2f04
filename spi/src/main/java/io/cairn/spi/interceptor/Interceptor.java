// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.interceptor;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Refusal;
import io.cairn.spi.store.StoreException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Allows or refuses requests (I1-I8).
 *
 * <p><b>Threads.</b> Checks run concurrently, on worker threads that serve only this interceptor.
 * <b>Blocking.</b> A check may block. It is interrupted after the {@link #timeout}.
 */
@ThreadSafe
@FunctionalInterface
public interface Interceptor extends AsyncInterceptor {
  /**
   * Returns if {@code request} is allowed.
   *
   * @throws StoreException from {@link Refusal#because}, to refuse the request
   * @throws Exception if the check fails. The server logs the exception and refuses the request
   *     (I8)
   */
  void check(Request request) throws Exception;

  /**
   * Runs {@link #check} on a worker. An override can allow irrelevant requests, such as reads,
   * without the cost of changing threads.
   */
  @Override
  default CompletionStage<?> checkAsync(Request request, Executor workers) {
    return CompletableFuture.runAsync(
        () -> {
          try {
            check(request);
          } catch (Exception e) {
            throw new CompletionException(e);
          }
        },
        workers);
  }
}
