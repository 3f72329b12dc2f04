// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.memory;

import static io.cairn.races.Threads.join;
import static io.cairn.races.Threads.together;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.races.RaceTest;
import io.cairn.races.Threads;
import io.cairn.spi.store.Bytes;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Ticker;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/** A call that waits for memory gets it, even if the call before it is cancelled at that moment. */
final class LimiterRaces {
  @RaceTest
  void requestMemoryIsPassedOn(Threads threads) {
    RequestMemoryLimiter memory = new RequestMemoryLimiter(10, 1000);
    var holder = Objects.requireNonNull(memory.enter(10, () -> {}));
    var cancelled = Objects.requireNonNull(memory.enter(10, () -> {}));
    AtomicInteger grants = new AtomicInteger();
    var _ = memory.enter(10, grants::incrementAndGet);

    together(holder::giveBack, cancelled::giveBack);

    assertThat(grants).hasValue(1);
  }

  @RaceTest
  void responseMemoryIsPassedOn(Threads threads) {
    assertPassedOn(threads, account -> account.claim(10));
  }

  @RaceTest
  void streamingSlotIsPassedOn(Threads threads) {
    assertPassedOn(threads, ResponseMemoryLimiter.Account::awaitTurn);
  }

  @RaceTest
  void watchMemoryIsPassedOn(Threads threads) {
    WatchMemoryLimiter memory = new WatchMemoryLimiter(2, Ticker.newMockTicker());
    EventLoop loop = threads.eventLoop();
    var holder = memory.hold(loop, List.of(Bytes.utf8("a")), () -> {});
    var cancelled = memory.hold(loop, List.of(Bytes.utf8("b")), () -> {});
    var waiting = memory.hold(loop, List.of(Bytes.utf8("ccc")), () -> {});
    cancelled.await();

    together(holder::release, cancelled::release, waiting::await);

    assertThat(memory.eventBytes()).isEqualTo(3);
  }

  private static void assertPassedOn(
      Threads threads, Function<ResponseMemoryLimiter.Account, CompletionStage<Void>> ask) {
    ResponseMemoryLimiter memory = new ResponseMemoryLimiter(10, 1000);
    EventLoop loop = threads.eventLoop();
    var holder = memory.open(loop);
    var cancelled = memory.open(loop);
    List<CompletionStage<Void>> waiting = new ArrayList<>();
    join(ask.apply(holder));

    together(
        holder::end,
        cancelled::end,
        () -> ask.apply(cancelled),
        () -> waiting.add(ask.apply(memory.open(loop))));

    assertThat(waiting.getFirst()).isCompleted();
  }
}
