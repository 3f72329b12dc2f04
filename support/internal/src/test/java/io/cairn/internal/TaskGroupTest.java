// SPDX-License-Identifier: Apache-2.0
package io.cairn.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.virtualtime.VirtualTime;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class TaskGroupTest {
  private static final long SECOND = 1_000_000_000;

  private final VirtualTime time = new VirtualTime();
  private final TaskGroup tasks = new TaskGroup(time, time.lane("background"));
  private final List<CompletableFuture<String>> steps = new ArrayList<>();

  private CompletableFuture<String> step() {
    steps.add(new CompletableFuture<>());
    return steps.getLast();
  }

  @Test
  void runsDoNotOverlapAndEndAtTheStop() {
    tasks.repeat(SECOND, this::step);
    time.passMillis(5000);
    steps.getLast().completeExceptionally(new IOException());
    time.passMillis(1000);
    steps.getLast().complete("");
    tasks.stop();
    time.passMillis(5000);

    assertThat(steps).hasSize(2);
    assertThat(time.timers()).isZero();
  }

  @Test
  void retryEndsWithItsLastFailureAtTheStop() {
    IOException last = new IOException();
    CompletableFuture<String> result = tasks.retry(SECOND, this::step, _ -> true);
    steps.getLast().completeExceptionally(new IOException());
    time.passMillis(1000);
    steps.getLast().completeExceptionally(last);
    time.run();
    tasks.stop();
    time.passMillis(1000);

    assertThat(steps).hasSize(2);
    assertThat(result.exceptionNow()).isSameAs(last);
  }

  @Test
  void exceptionOfACallbackFailsTheLane() {
    tasks.whenDone(
        CompletableFuture.completedFuture("x"),
        (text, _) -> {
          throw new IllegalStateException(text);
        });

    assertThatThrownBy(time::run).hasMessage("x");
  }
}
