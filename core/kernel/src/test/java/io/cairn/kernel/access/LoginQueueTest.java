// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.request.StoreFutures;
import io.cairn.spi.store.AnswerRoom;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class LoginQueueTest {
  private static final int LOGINS_MAX = 10_000;

  private final LoginQueue queue = new LoginQueue((long) LOGINS_MAX * LoginQueue.LOGIN_BYTES);
  private final List<CompletableFuture<String>> started = new ArrayList<>();
  private final List<CompletableFuture<String>> answers = new ArrayList<>();

  private void logIn(int count) {
    for (int i = 0; i < count; i++) {
      answers.add(logIn(Caller.LOCAL));
    }
  }

  private CompletableFuture<String> logIn(Caller caller) {
    return queue.run(
        caller,
        0,
        () -> {
          CompletableFuture<String> login = new CompletableFuture<>();
          started.add(login);
          return login;
        });
  }

  @Test
  void fewLoginsRunAtATimeAndTheOthersFollowInOrder() {
    logIn(1000);
    assertThat(started).hasSize(LoginQueue.RUNNING_MAX);

    for (int i = 0; i < 1000; i++) {
      started.get(i).complete("token " + i);
    }

    assertThat(answers).hasSize(1000);
    for (int i = 0; i < 1000; i++) {
      assertThat(answers.get(i)).isCompletedWithValue("token " + i);
    }
  }

  @Test
  void failedLoginMakesRoomForTheNext() {
    logIn(LoginQueue.RUNNING_MAX);
    CompletableFuture<String> broken =
        queue.run(
            Caller.LOCAL,
            0,
            () -> {
              throw new StoreException(new Reason.Stopped());
            });
    logIn(1);

    started.getFirst().completeExceptionally(new StoreException(new Reason.TooManyRequests()));

    assertThat(broken).isCompletedExceptionally();
    assertThat(started).hasSize(LoginQueue.RUNNING_MAX + 1);
  }

  @Test
  void clientThatHasGoneNeedsNoToken() {
    logIn(LoginQueue.RUNNING_MAX);
    CompletableFuture<String> abandoned = logIn(gone());

    started.getFirst().complete("token");

    assertThat(started).hasSize(LoginQueue.RUNNING_MAX);
    assertThat(reasonOf(abandoned)).isEqualTo(new Reason.RequestCanceled());
  }

  @Test
  void tooManyLoginsAreRefusedAtOnceAndLongQueueOfRefusalsEnds() {
    logIn(LoginQueue.RUNNING_MAX);
    List<CompletableFuture<String>> refused = new ArrayList<>();
    for (int i = 0; i < LOGINS_MAX - LoginQueue.RUNNING_MAX; i++) {
      refused.add(
          queue.run(Caller.LOCAL, 0, () -> StoreFutures.refused(new Reason.TooManyRequests())));
    }

    assertThat(reasonOf(logIn(Caller.LOCAL))).isEqualTo(new Reason.TooManyRequests());
    assertThat(refused).noneMatch(CompletableFuture::isDone);
    started.getFirst().complete("token");
    assertThat(refused).allMatch(CompletableFuture::isDone);
  }

  @Test
  void longPasswordsAreChargedByTheirSize() {
    logIn(LoginQueue.RUNNING_MAX);

    CompletableFuture<String> first = queue.run(Caller.LOCAL, 1 << 20, CompletableFuture::new);
    CompletableFuture<String> second = queue.run(Caller.LOCAL, 1 << 20, CompletableFuture::new);

    assertThat(first).isNotDone();
    assertThat(reasonOf(second)).isEqualTo(new Reason.TooManyRequests());
    assertThat(logIn(Caller.LOCAL)).isNotDone();
  }

  private static Reason reasonOf(CompletableFuture<?> answer) {
    return ((StoreException) answer.exceptionNow()).reason();
  }

  private static Caller gone() {
    Caller.Call ended =
        new Caller.Call() {
          @Override
          public boolean ended() {
            return true;
          }

          @Override
          public void onEnd(Runnable action) {
            action.run();
          }

          @Override
          public AnswerRoom room() {
            return AnswerRoom.UNBOUNDED;
          }
        };
    return new Caller(null, null, false, false, ended);
  }
}
