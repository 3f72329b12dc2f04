// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.options.KernelOptions;
import io.cairn.kernel.virtual.KernelWorld;
import io.cairn.kernel.virtual.LocalNetwork;
import io.cairn.spi.consensus.Leadership;
import io.cairn.spi.store.Reason.TimedOut.Cause;
import io.cairn.virtualtime.VirtualTime;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * Tests the causes reported for timeouts. The cluster has one member, but a test can report a
 * different member as leader.
 */
final class TimeoutClassifierTest {
  private static final int TIMEOUT_MILLIS = 7000;

  private final VirtualTime time = new VirtualTime();
  private final MemberStatus memberStatus =
      new MemberStatus(KernelOptions.defaults(1, KernelWorld.MEMBER), false);
  private final LocalNetwork.Endpoint network =
      new LocalNetwork().join(KernelWorld.MEMBER, "http://127.0.0.1:2380");
  @AutoClose private final KernelWorld world = new KernelWorld();
  private final TimeoutClassifier timeoutClassifier =
      new TimeoutClassifier(memberStatus, world.consensus(), network, time, TIMEOUT_MILLIS);

  @Test
  void timeoutWithoutLeaderHasNoCause() {
    assertThat(timeoutClassifier.cause()).isEqualTo(Cause.NONE);
  }

  @Test
  void newLeaderMeansFormerLeaderFailed() {
    memberStatus.leadership(new Leadership(2, 9, false));
    network.connected.put(9L, Long.MAX_VALUE);

    time.passMillis(TIMEOUT_MILLIS);
    assertThat(timeoutClassifier.cause()).isEqualTo(Cause.LEADER_FAILURE);
    time.passMillis(1);

    assertThat(timeoutClassifier.cause()).isEqualTo(Cause.NONE);
  }

  @Test
  void youngConnectionToLeaderMeansConnectionLost() {
    memberStatus.leadership(new Leadership(2, 9, false));
    time.passMillis(2 * TIMEOUT_MILLIS);

    assertThat(timeoutClassifier.cause()).isEqualTo(Cause.CONNECTION_LOST);
    network.connected.put(9L, TIMEOUT_MILLIS * 1_000_000L - 1);
    assertThat(timeoutClassifier.cause()).isEqualTo(Cause.CONNECTION_LOST);
    network.connected.put(9L, TIMEOUT_MILLIS * 1_000_000L);
    assertThat(timeoutClassifier.cause()).isEqualTo(Cause.NONE);
  }
}
