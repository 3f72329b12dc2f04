// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import io.cairn.kernel.peer.PeerCalls;
import io.cairn.kernel.peer.PeerRequest;
import io.cairn.kernel.peer.PeerResponse;
import io.cairn.spi.store.Member;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;

/**
 * A view of peer health that treats members with damaged engines as disconnected. Such a member
 * stays connected while it rebuilds its engine, but does not vote. It can return to service only if
 * the other members form a majority.
 */
record SoundPeers(PeerHealth health, Set<Long> damaged) implements PeerHealth {
  private static final long RESPONSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * Asks each connected voter whether its engine is intact. If a voter does not respond, its engine
   * is assumed to be intact.
   */
  static CompletableFuture<SoundPeers> ask(
      List<Member> voters, PeerHealth health, PeerCalls calls) {
    Set<Long> damaged = new ConcurrentSkipListSet<>();
    CompletableFuture<?>[] asked =
        voters.stream()
            .map(Member::id)
            .filter(voter -> health.connectedNanos(voter) != DISCONNECTED)
            .map(voter ->
                calls
                    .ask(voter, new PeerRequest.Soundness(), RESPONSE_NANOS)
                    .thenAccept(response -> {
                      if (response instanceof PeerResponse.NotNow) {
                        damaged.add(voter);
                      }
                    })
                    .toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new);
    return CompletableFuture.allOf(asked).handle((_, _) -> new SoundPeers(health, damaged));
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
