// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import io.cairn.kernel.peer.PeerCalls;
import io.cairn.kernel.peer.PeerPoll;
import io.cairn.kernel.peer.PeerResponse.NotNow;
import io.cairn.spi.store.Member;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A view of peer health that treats members with damaged engines as disconnected. Such a member
 * stays connected while it rebuilds its engine, but does not vote. It can return to service only if
 * the other members form a majority.
 */
record SoundPeers(PeerHealth health, List<Long> damaged) implements PeerHealth {
  /**
   * Asks each connected voter whether its engine is intact. If a voter does not respond, its engine
   * is assumed to be intact.
   */
  static CompletableFuture<SoundPeers> ask(
      List<Member> voters, PeerHealth health, PeerCalls calls) {
    List<Long> connected =
        voters.stream()
            .map(Member::id)
            .filter(id -> health.connectedNanos(id) != DISCONNECTED)
            .toList();
    return PeerPoll.ofSoundness(calls, connected)
        .thenApply(poll ->
            new SoundPeers(
                health,
                connected.stream().filter(id -> poll.find(id, NotNow.class).isPresent()).toList()));
  }

  @Override
  public long connectedNanos(long member) {
    return damaged.contains(member) ? DISCONNECTED : health.connectedNanos(member);
  }

  @Override
  public boolean isInSync(long learner) {
    return health.isInSync(learner);
  }
}
