// SPDX-License-Identifier: Apache-2.0
package io.cairn.races;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.cluster.ClusterDescription;
import io.cairn.kernel.cluster.Joiner;
import io.cairn.spi.network.PeerNetwork;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

final class JoinRaces {
  @RaceTest(lanes = "join")
  void responsesFromSeveralThreadsAllReachTheJoiner(Threads threads) {
    PeerNetwork network =
        SingleMethod.of(
            PeerNetwork.class,
            "ask",
            () ->
                CompletableFuture.supplyAsync(
                    ClusterDescription.UNFOUNDED::encode, threads.lane("peer")::execute));
    var founder = new Joiner.Ids(1, 2, List.of());
    var candidate =
        new Joiner.Candidate(
            List.of("http://a:1"),
            List.of("http://b:1", "http://c:1"),
            0,
            0,
            Optional.of(founder),
            false,
            true);
    var environment =
        new Joiner.Environment(
            network, threads, threads.lane("join"), threads, () -> 3, Threads.LOG, 1000);

    assertThat(Threads.join(new Joiner(candidate, environment, _ -> {}).start()))
        .isEqualTo(founder);
  }
}
