// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.peer.PeerCalls;
import io.cairn.kernel.peer.PeerRequest;
import io.cairn.kernel.peer.PeerResponse;
import io.cairn.kernel.request.PendingResult;
import io.cairn.kernel.virtual.KernelWorld;
import io.cairn.kernel.virtual.LocalNetwork;
import io.cairn.spi.store.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A kernel consults members 1 and 2 before it changes the membership on its own. */
final class AutomaticChangesTest {
  @AutoClose private final KernelWorld world = new KernelWorld();
  private final List<PeerRequest> asked = new ArrayList<>();

  @Test
  void lostMemberIsNotRemovedWhileASecondOfThreeIsDamaged() {
    start(false);

    connect(1, JoinMode.VOTER, new PeerResponse.NotNow());
    assertThat(replace(2).refusal()).contains("the healthy voters are not a majority");

    connect(1, JoinMode.VOTER, new PeerResponse.Sound());
    assertThat(replace(2)).isEqualTo(JoinResponse.ADMITTED);
  }

  @Test
  void learnerAsksForPromotionOnlyIfNoMemberIsManual() {
    start(true);
    world.consensus().follow(1);
    PeerRequest promotion = new PeerRequest.Promote(KernelWorld.MEMBER);

    connect(1, JoinMode.VOTER, new PeerResponse.NotNow());
    connect(2, JoinMode.MANUAL, new PeerResponse.NotNow());
    world.time.passMillis(2_000);
    assertThat(asked).doesNotContain(promotion);
    assertThat(world.logged).filteredOn(line -> line.contains("without --auto-rejoin")).hasSize(1);

    connect(2, JoinMode.VOTER, new PeerResponse.NotNow());
    world.time.passMillis(2_000);
    assertThat(asked).contains(promotion);
  }

  private void start(boolean isLearner) {
    for (long id : List.of(1L, 2L, KernelWorld.MEMBER)) {
      MemberChange add =
          MemberChange.add(id, List.of(url(id)), isLearner && id == KernelWorld.MEMBER, 1);
      world.consensus().proposeChange(add.encode(), new PendingResult<>(Bytes.EMPTY));
    }
    world.joinMode(JoinMode.VOTER);
    world.crash(world.engine().commits());
    world.time.run();
  }

  private void connect(long id, JoinMode mode, PeerResponse response) {
    LocalNetwork.Endpoint other = world.peers.join(id, url(id));
    other.describe(new ClusterDescription(KernelWorld.CLUSTER, id, Membership.EMPTY, mode)::encode);
    new PeerCalls(other)
        .serve(request -> {
          asked.add(request);
          return CompletableFuture.completedFuture(response);
        });
    world.network.connected.put(id, Long.MAX_VALUE);
    world.consensus().acknowledge(id, world.consensus().status().committedIndex());
  }

  private JoinResponse replace(long id) {
    JoinRequest request = new JoinRequest(KernelWorld.CLUSTER, 99, id, List.of(url(id)));
    return JoinResponse.decode(world.done(world.network.receiveJoin(request.encode())));
  }

  private static String url(long id) {
    return "https://m" + id + ":2380";
  }
}
