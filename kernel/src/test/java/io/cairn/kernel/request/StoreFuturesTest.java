// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class StoreFuturesTest {

  /** Otherwise the callback's stage would swallow the error. */
  @Test
  void errorInACallbackFailsTheAnswer() {
    CompletableFuture<String> stage = new CompletableFuture<>();

    CompletableFuture<String> answer =
        StoreFutures.then(
            stage,
            result -> {
              throw new OutOfMemoryError("direct buffer memory");
            });
    stage.complete("done");

    assertThat(answer.exceptionNow())
        .isInstanceOfSatisfying(
            StoreException.class,
            failure -> assertThat(failure.reason()).isInstanceOf(Reason.Internal.class));
  }
}
