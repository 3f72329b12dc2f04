// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.consensus.ConfigurationChange.Kind;
import io.cairn.spi.store.Bytes;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** etcd's {@code --force-new-cluster}: the last of three members continues alone. */
final class ForceNewClusterTest {
  private final RaftCluster cluster = new RaftCluster(11, 3);

  @Test
  void survivorContinuesAloneWithItsWholeLog() {
    RaftCluster.Member survivor = cluster.follower();
    for (int i = 0; i < 20; i++) {
      cluster.leader().propose();
    }
    var _ = cluster.world.runUntil(cluster::converged, 20_000);
    long applied = survivor.machine().point().index();
    cluster.members.values().forEach(RaftCluster.Member::kill);

    survivor.forced = removeAllBut(survivor).toList();
    survivor.start();
    var _ = cluster.world.runUntil(() -> survivor.consensus().status().leadership().self(), 20_000);

    assertThat(survivor.consensus().status().leadership().self()).isTrue();
    assertThat(survivor.consensus().status().configuration().voters()).containsExactly(survivor.id);
    assertThat(survivor.machine().point().index()).isGreaterThan(applied);
  }

  @Test
  void survivingLearnerBecomesVoter() {
    RaftCluster.Member learner = cluster.join(4);
    cluster.leader().change(Kind.ADD_LEARNER, 4);
    var _ =
        cluster.world.runUntil(
            () -> learner.consensus().status().configuration().isLearner(4), 20_000);
    cluster.members.values().forEach(RaftCluster.Member::kill);

    learner.forced =
        Stream.concat(
                Stream.of(new ConfigurationChange(Kind.PROMOTE, 4, Bytes.EMPTY)),
                removeAllBut(learner))
            .toList();
    learner.start();
    var _ = cluster.world.runUntil(() -> learner.consensus().status().leadership().self(), 20_000);

    assertThat(learner.consensus().status().configuration().voters()).containsExactly(4L);
    assertThat(learner.consensus().status().configuration().learners()).isEmpty();
  }

  private Stream<ConfigurationChange> removeAllBut(RaftCluster.Member survivor) {
    return cluster.members.keySet().stream()
        .filter(id -> id != survivor.id)
        .map(id -> new ConfigurationChange(Kind.REMOVE, id, Bytes.EMPTY));
  }
}
