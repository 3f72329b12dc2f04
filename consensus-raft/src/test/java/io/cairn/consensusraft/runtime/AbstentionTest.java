// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.consensusraft.runtime.RaftCluster.Member;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.spi.store.Bytes;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** One member has refused another as removed, and is down. The third has not heard of that. */
final class AbstentionTest {
  private static final int LONG_MILLIS = 10 * RaftCluster.ELECTION_MILLIS;

  private final RaftCluster cluster = new RaftCluster(3, 3);
  private final Member refuser = cluster.leader();
  private final Member refused = cluster.follower();

  private void refuse(String cause) {
    cluster.world.passMillis(RaftCluster.ELECTION_MILLIS);
    refused.kill();
    refuser.forget(refused.id, cause);
    refused.start();
    cluster.world.passMillis(100);
    refuser.kill();
  }

  @Test
  void memberThatWasRemovedOnRequestStillCompletesAMajority() {
    refuse(PeerNetwork.ON_REQUEST);

    cluster.world.passMillis(LONG_MILLIS);

    assertThat(cluster.findLeader()).isNotNull();
  }

  @Test
  void refusedMemberCompletesNoMajorityEvenAfterAPowerCut() {
    refuse("");
    cluster.world.passMillis(LONG_MILLIS);
    assertThat(cluster.findLeader()).isNull();

    refused.cutPower();
    refused.start();
    cluster.world.passMillis(LONG_MILLIS);

    assertThat(cluster.findLeader()).isNull();
    assertThat(refused.consensus().abstainsFor()).containsExactly(refuser.id);
  }

  @Test
  void explainedRefusalIsForgotten() {
    refuse("");
    refused.consensus().resume(refuser.id);
    var _ = cluster.leader();

    refused.cutPower();
    refused.start();

    assertThat(refused.consensus().abstainsFor()).isEmpty();
  }

  @Test
  void forcedStartEndsTheAbstention() {
    refuse("by a takeover");
    cluster.members.values().forEach(Member::kill);
    refused.forced =
        LongStream.rangeClosed(1, 3)
            .filter(id -> id != refused.id)
            .mapToObj(
                id -> new ConfigurationChange(ConfigurationChange.Kind.REMOVE, id, Bytes.EMPTY))
            .toList();

    refused.start();

    assertThat(refused.consensus().abstainsFor()).isEmpty();
    assertThat(refused.logged).anyMatch(line -> line.contains("votes again"));
  }
}
