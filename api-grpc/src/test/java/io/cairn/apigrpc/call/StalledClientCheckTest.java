// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.apigrpc.memory.ResponseMemoryLimiter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the detection of clients that stop reading their response, in virtual time. */
final class StalledClientCheckTest {
  private static final int STALLED_MILLIS = 1000;

  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final ResponseMemoryLimiter limiter = new ResponseMemoryLimiter(100, STALLED_MILLIS);
  private final ResponseMemoryLimiter.Account account = limiter.open(channel.eventLoop());
  private long taken;
  private boolean isClientsTurn = true;
  private boolean isCutOff;

  StalledClientCheckTest() {
    channel.freezeTime();
    assertThat(account.claim(100)).isCompleted();
  }

  @AfterEach
  void close() {
    var _ = channel.close();
  }

  private StalledClientCheck begin() {
    ResponseClient client =
        new ResponseClient() {
          @Override
          public long takenBytes() {
            return taken;
          }

          @Override
          public void cutOff() {
            throw new AssertionError("the call decides how it ends");
          }
        };
    return new StalledClientCheck(
        channel.eventLoop(), limiter, client, () -> isClientsTurn, () -> isCutOff = true);
  }

  private void pass(long millis) {
    channel.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
    channel.runScheduledPendingTasks();
  }

  private void awaitMemory() {
    var _ = limiter.open(channel.eventLoop()).claim(1);
  }

  @Test
  void stalledClientIsCutOffOnceOthersNeedItsMemory() {
    var _ = begin();
    pass(500);
    pass(500);
    pass(500);
    assertThat(isCutOff).as("while no other call lacks memory").isFalse();

    awaitMemory();
    pass(500);

    assertThat(isCutOff).isTrue();
  }

  @Test
  void clientThatTakesALittleMayBeSlow() {
    var _ = begin();
    awaitMemory();
    for (int i = 0; i < 10; i++) {
      pass(500);
      pass(499);
      taken++;
      pass(1);
    }

    assertThat(isCutOff).isFalse();
  }

  @Test
  void clientIsNotBlamedWhileTheStoreReads() {
    isClientsTurn = false;
    var _ = begin();
    awaitMemory();
    for (int i = 0; i < 10; i++) {
      pass(500);
    }
    assertThat(isCutOff).isFalse();

    isClientsTurn = true;
    pass(500);
    pass(500);

    assertThat(isCutOff).isTrue();
  }

  /**
   * The result of a write cannot be read again, so the write is refused memory instead of being
   * queued.
   */
  @Test
  void refusedWriteCountsAsWaiting() {
    var _ = begin();
    pass(500);
    assertThat(limiter.open(channel.eventLoop()).take(1)).isFalse();

    pass(500);

    assertThat(isCutOff).isTrue();
  }

  @Test
  void endedCallIsNotCheckedAnyMore() {
    StalledClientCheck check = begin();
    awaitMemory();

    check.end();
    pass(500);
    pass(500);

    assertThat(isCutOff).isFalse();
  }
}
