// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.spi.store.Member;
import java.util.List;

/**
 * Passes the peer URLs of the other members to the network. The URLs come from the registry or,
 * while the registry is empty, from the list that this member got when it joined.
 */
@OnLane("apply")
public record PeerAddressUpdater(PeerNetwork network, long self, MemberRegistry registry)
    implements MemberRegistry.Listener {

  /** Passes the initial peer URLs to the network. Call this method before the registry changes. */
  public void start(Membership recovered, List<Member> joinedMembers) {
    if (recovered.members().isEmpty()) {
      reach(joinedMembers);
    }
    changed(Membership.EMPTY, recovered);
  }

  @Override
  public void changed(Membership before, Membership after) {
    reach(
        after.members().stream()
            .filter(member ->
                before
                    .findMember(member.id())
                    .filter(known -> known.peerUrls().equals(member.peerUrls()))
                    .isEmpty())
            .toList());
    for (long removed : after.removed()) {
      if (removed != self && !before.isRemoved(removed)) {
        boolean isForced = registry.forcedRemovals().containsKey(removed);
        network.forget(removed, isForced ? "by a takeover" : PeerNetwork.ON_REQUEST);
      }
    }
  }

  private void reach(List<Member> members) {
    for (Member member : members) {
      if (member.id() != self) {
        network.reach(member.id(), member.peerUrls());
      }
    }
  }
}
