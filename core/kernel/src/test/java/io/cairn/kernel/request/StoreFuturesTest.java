// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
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

  @Test
  void cancelledWriteIsNotBegunOrIsCancelledToo() {
    CompletableFuture<String> admitted = new CompletableFuture<>();
    List<CompletableFuture<String>> begun = new ArrayList<>();
    Supplier<CompletableFuture<String>> write =
        () -> {
          begun.add(new CompletableFuture<>());
          return begun.getLast();
        };
    CompletableFuture<String> early = StoreFutures.thenWrite(admitted, write);
    CompletableFuture<String> late = StoreFutures.thenWrite(admitted, write);

    early.cancel(false);
    admitted.complete("");
    late.cancel(false);

    assertThat(begun).singleElement().matches(CompletableFuture::isCancelled);
  }
}
