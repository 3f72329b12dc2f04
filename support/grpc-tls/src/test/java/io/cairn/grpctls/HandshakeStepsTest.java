// SPDX-License-Identifier: Apache-2.0
package io.cairn.grpctls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.spi.environment.EventLog;
import io.cairn.spi.memory.ClientMemory;
import io.cairn.spi.memory.MemoryAccount;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class HandshakeStepsTest {
  private final HandshakeThreads threads = new HandshakeThreads("test", 1);

  /** Renegotiation and key updates have slow steps after the first handshake. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void readingPausesWhileAStepIsPending(boolean isAfterHandshake) throws Exception {
    var steps = new HandshakeSteps(threads, MemoryAccount.UNLIMITED.newCharge());
    var connection = new EmbeddedChannel(steps);
    if (isAfterHandshake) {
      steps.succeeded();
    }
    var slow = new CompletableFuture<Void>();
    steps.execute(slow::join);
    var ended = new CompletableFuture<Void>();
    threads.execute(new EmbeddedChannel(), () -> ended.complete(null));

    connection.writeInbound(Unpooled.wrappedBuffer(new byte[ReadLimit.BYTES_MAX]));
    assertThat(connection.config().isAutoRead()).isFalse();

    slow.complete(null);
    ended.get();
    connection.runPendingTasks();
    assertThat(connection.config().isAutoRead()).isTrue();
  }

  @Test
  void timeoutCountsOnlyTheTimeOfTheRemoteSide() throws Exception {
    var steps = new HandshakeSteps(threads, MemoryAccount.UNLIMITED.newCharge());
    var connection = new EmbeddedChannel();
    connection.freezeTime();
    connection.pipeline().addLast(steps);
    pass(connection, 6);

    var slow = new CompletableFuture<Void>();
    steps.execute(slow::join);
    var ended = new CompletableFuture<Void>();
    threads.execute(new EmbeddedChannel(), () -> ended.complete(null));
    pass(connection, 30);
    slow.complete(null);
    ended.get();
    connection.runPendingTasks();
    pass(connection, 3);

    assertThatThrownBy(() -> pass(connection, 1)).hasMessageContainingAll("timed out", "10 s");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void finishedHandshakeLeavesNoTimer(boolean hasSucceeded) {
    var steps = new HandshakeSteps(threads, MemoryAccount.UNLIMITED.newCharge());
    var connection = new EmbeddedChannel(steps);

    if (hasSucceeded) {
      steps.succeeded();
    } else {
      connection.pipeline().remove(steps); // Netty does this when a connection is closed.
    }

    assertThat(connection.runScheduledPendingTasks()).isEqualTo(-1);
  }

  private static void pass(EmbeddedChannel connection, int seconds) {
    connection.advanceTimeBy(seconds, TimeUnit.SECONDS);
    connection.runPendingTasks();
    connection.checkException();
  }

  @Test
  void inputIsChargedUntilTheHandshakeSucceeds() {
    var memory = new ClientMemory(1 << 20, () -> 0, new NoLog());
    var steps = new HandshakeSteps(threads, memory.open("c", 0, () -> {}).newCharge());
    var connection = new EmbeddedChannel(steps);

    connection.writeInbound(Unpooled.wrappedBuffer(new byte[30_000]));
    assertThat(memory.usedBytes()).isGreaterThanOrEqualTo(30_000);

    steps.succeeded();
    assertThat(memory.usedBytes()).isLessThan(10_000);
  }

  private static final class NoLog implements EventLog {
    @Override
    public boolean writes(Level level) {
      return true;
    }

    @Override
    public void log(Level level, String message, Field... fields) {
      throw new AssertionError(message);
    }
  }

  @Test
  void readThatWasRequestedDuringThePauseHappensAfterIt() {
    var reads = new AtomicInteger();
    var limit = new ReadLimit();
    var connection = new EmbeddedChannel(limit);
    connection.config().setAutoRead(false);
    connection
        .pipeline()
        .addFirst(
            new ChannelOutboundHandlerAdapter() {
              @Override
              public void read(ChannelHandlerContext context) {
                reads.incrementAndGet();
              }
            });
    connection.writeInbound(Unpooled.wrappedBuffer(new byte[ReadLimit.BYTES_MAX]));

    connection.read();
    assertThat(reads).hasValue(0);

    connection.pipeline().remove(limit);
    assertThat(reads).hasValue(1);
  }
}
