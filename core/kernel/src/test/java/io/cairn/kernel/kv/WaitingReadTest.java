// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.request.StoreFutures;
import io.cairn.kernel.snapshot.TestMember;
import io.cairn.kernel.virtual.CrashingEngine;
import io.cairn.kernel.virtual.MemoryEngines;
import io.cairn.spi.store.AnswerRoom;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.TxnRequest;
import io.cairn.virtualtime.VirtualTime;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Linearizable reads of a member that has to ask the leader first. */
final class WaitingReadTest {
  private static final RangeRequest ALL = RangeRequest.of(KeyRange.ALL);

  /** A named request to the store. */
  record Read(String name, Function<TestMember, Function<Caller, CompletionStage<?>>> ask) {
    @Override
    public String toString() {
      return name;
    }
  }

  static final List<Read> READS =
      List.of(
          new Read("range", member -> caller -> member.kernel.kv().range(caller, ALL)),
          new Read(
              "range of any length",
              member -> caller -> member.kernel.kv().rangeOfAnyLength(caller, ALL)),
          new Read("stream", member -> caller -> member.kernel.kv().rangeStream(caller, ALL)),
          new Read(
              "transaction",
              member ->
                  caller ->
                      member
                          .kernel
                          .kv()
                          .txn(caller, new TxnRequest(List.of(), List.of(ALL), List.of()))),
          new Read("members", member -> caller -> member.kernel.cluster().list(caller, true)));

  @ParameterizedTest
  @FieldSource("READS")
  void readContinuesOnTheExecutorOfItsCall(Read read) {
    try (TestMember follower =
        TestMember.follower(new VirtualTime(), new CrashingEngine(), new MemoryEngines())) {
      LoopCall call = new LoopCall();

      CompletableFuture<?> answer =
          read.ask()
              .apply(follower)
              .apply(new Caller(null, null, false, false, call))
              .toCompletableFuture();
      follower.settle();

      assertThat(call.tasks).hasSize(1);
      assertThat(answer).isNotDone();
      call.tasks.remove().run();
      follower.settle();
      assertThat(answer).isCompleted();
    }
  }

  /** Reads wait like this while a member receives a snapshot, which may take hours. */
  @ParameterizedTest
  @FieldSource("READS")
  void readsOfClientsThatHaveGivenUpDoNotPileUp(Read read) {
    try (TestMember follower =
        TestMember.follower(new VirtualTime(), new CrashingEngine(), new MemoryEngines())) {
      follower.following().lag = 1;
      for (int i = 0; i < 5000; i++) {
        LoopCall call = new LoopCall();
        var _ = read.ask().apply(follower).apply(new Caller(null, null, false, false, call));
        call.ended = true;
      }

      assertThat(follower.kernel.published().waiting()).isLessThan(2048);
    }
  }

  @ParameterizedTest
  @FieldSource("READS")
  void readTimesOutIfItsIndexIsNeverApplied(Read read) {
    try (TestMember follower =
        TestMember.follower(new VirtualTime(), new CrashingEngine(), new MemoryEngines())) {
      follower.following().lag = 1;
      CompletableFuture<?> answer =
          read.ask().apply(follower).apply(Caller.LOCAL).toCompletableFuture();

      follower.time.passMillis(72_000);

      assertThat(StoreFutures.unwrapped(answer.exceptionNow()).reason())
          .isInstanceOf(Reason.TimedOut.class);
    }
  }

  /** A call on an event loop that runs when the test says so. */
  private static final class LoopCall implements Caller.Call {
    final Queue<Runnable> tasks = new ArrayDeque<>();
    boolean ended;

    @Override
    public boolean ended() {
      return ended;
    }

    @Override
    public void onEnd(Runnable action) {
      // Nothing has to be released.
    }

    @Override
    public AnswerRoom room() {
      return AnswerRoom.UNBOUNDED;
    }

    @Override
    public Executor executor() {
      return tasks::add;
    }
  }
}
