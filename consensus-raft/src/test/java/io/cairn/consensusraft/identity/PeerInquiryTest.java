// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.identity;

import static io.cairn.consensusraft.core.CoreStates.freshMember;
import static io.cairn.consensusraft.core.CoreStates.votersOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.consensusraft.core.Configuration;
import io.cairn.consensusraft.core.RaftCore;
import io.cairn.consensusraft.core.Settings;
import io.cairn.virtualtime.VirtualNetwork;
import io.cairn.virtualtime.ZeroRng;
import org.junit.jupiter.api.Test;

final class PeerInquiryTest {
  private static final int TICKS = 10;

  private final VirtualNetwork network = new VirtualNetwork();
  private final VirtualNetwork.Endpoint self = network.endpoint(1);

  private PeerInquiry inquiryOf(Configuration members) {
    RaftCore core = RaftCore.start(freshMember(1, members), Settings.of(TICKS), new ZeroRng());
    return new PeerInquiry(core, TICKS, self);
  }

  @Test
  void inquiryIsOverOnceAllOtherMembersAreConnected() {
    PeerInquiry inquiry = inquiryOf(votersOf(1, 2, 3));
    network.endpoint(2);
    network.connectAll();
    boolean withOne = inquiry.isOver();
    network.endpoint(3);
    network.connectAll();

    boolean withBoth = inquiry.isOver();
    network.isolate(3);

    assertThat(withOne).isFalse();
    assertThat(withBoth).isTrue();
    assertThat(inquiry.isOver()).as("it does not begin anew").isTrue();
  }

  @Test
  void unreachableMembersAreAwaitedForHalfElectionTimeout() {
    PeerInquiry inquiry = inquiryOf(votersOf(1, 2, 3));
    for (int i = 1; i < TICKS / 2; i++) {
      inquiry.tick();
    }
    boolean before = inquiry.isOver();

    inquiry.tick();

    assertThat(before).isFalse();
    assertThat(inquiry.isOver()).isTrue();
  }

  @Test
  void singleMemberNeedsNoInquiry() {
    assertThat(inquiryOf(votersOf(1)).isOver()).isTrue();
  }
}
