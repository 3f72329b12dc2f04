// SPDX-License-Identifier: Apache-2.0
package io.cairn.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class StepsTest {
  private final CompletableFuture<StartResult> result = new CompletableFuture<>();
  private final Steps steps = new Steps(Runnable::run, result, StartResult.Refused::new);

  @Test
  void diskFailureOnALaneIsReportedAsItself() {
    IOException full = new IOException("No space left on device");

    steps.after(CompletableFuture.failedFuture(new UncheckedIOException(full)), _ -> {});

    assertThat(result).isCompletedWithValue(new StartResult.Refused(full));
  }

  @Test
  void errorOnALaneIsNoRefusal() {
    Error error = new OutOfMemoryError();

    assertThatThrownBy(() -> steps.after(CompletableFuture.failedFuture(error), _ -> {}))
        .isSameAs(error);
    assertThat(result).isNotDone();
  }

  @Test
  void noStepRunsAfterTheEnd() {
    CompletableFuture<Boolean> awaited = new CompletableFuture<>();
    CompletableFuture<Boolean> ran = new CompletableFuture<>();
    steps.after(awaited, ran::complete);

    steps.end(new StartResult.Stopped());
    awaited.complete(true);

    assertThat(ran).isNotDone();
  }
}
