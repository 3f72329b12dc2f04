// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.route;

import io.cairn.spi.auth.Requester;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.StoreService;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;

/**
 * What a handler may use until it returns.
 *
 * @param requester the authenticated client
 * @param caller the caller to pass to the store (R3)
 * @param store the store, with the server's interceptors and audit log
 */
public record RouteContext(Requester requester, Caller caller, StoreService store) {
  /**
   * Waits for a result from the store.
   *
   * @throws StoreException if the store has refused the request
   * @throws InterruptedException if the handler has exceeded its timeout, or the member stops
   */
  public <R> R await(CompletionStage<R> result) throws InterruptedException {
    try {
      return result.toCompletableFuture().get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof StoreException refusal ? refusal : new IllegalStateException(e);
    }
  }
}
