// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.cairn.consensusraft.runtime.RaftCluster.Member;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Members that start on the directory of a former cluster, or on a copy of their own. */
final class FormerDirectoryTest {
  private static final String OTHER_CLUSTER = "data directories of different clusters";

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void directoryOfAFormerClusterStopsNoMember(boolean othersRestart) {
    RaftCluster cluster = new RaftCluster(5, 3);
    write(cluster);
    RaftCluster former = formerCluster();
    Member stray = cluster.member(1);
    stray.kill();
    Runnable mountOwn = stray.backup();
    long ownIncarnation = stray.incarnation;
    stray.disk = former.member(1).disk;
    stray.storage = former.member(1).storage;
    stray.incarnation = former.member(1).incarnation;

    stray.start();
    if (othersRestart) {
      // Their state machines have stored nothing, so only their logs have the bindings.
      List.of(cluster.member(2), cluster.member(3)).forEach(Member::kill);
      List.of(cluster.member(2), cluster.member(3)).forEach(Member::start);
    }

    write(cluster);
    assertThat(stray.consensus().status().leadership().leader()).isZero();
    for (Member member : cluster.members.values()) {
      assertThat(member.logged).anyMatch(line -> line.contains(OTHER_CLUSTER));
    }

    stray.kill();
    mountOwn.run();
    stray.incarnation = ownIncarnation;
    stray.start();
    write(cluster);
    assertThat(stray.machine().applied()).isEqualTo(cluster.member(2).machine().applied());
  }

  /**
   * Only the leader knows that the copy lacks acknowledged entries. The copy's start is interrupted
   * just as the leader's refusal arrives. Whatever the moment, one refusal keeps the copy out.
   */
  @ParameterizedTest
  @CsvSource({"false, true", "true, true", "true, false"})
  void copyThatHasReachedItsWitnessStaysOut(boolean stopsGracefully, boolean witnessSeesRestart) {
    for (int millis = 0; millis < 2500; millis += 1 + millis / 4) {
      RaftCluster cluster = new RaftCluster(millis, 3);
      write(cluster);
      Member witness = cluster.leader();
      List<Member> followers = cluster.members.values().stream().filter(m -> m != witness).toList();
      Member copy = followers.getFirst();
      cluster.network.isolate(followers.getLast().id);
      Runnable restore = copy.backup();
      write(cluster);
      copy.kill();
      restore.run();
      copy.mayEnd = true;

      cluster.network.cut(copy.id, witness.id, true);
      copy.start();
      cluster.world.passMillis(millis);
      if (stopsGracefully) {
        var _ = copy.stop();
        cluster.world.passMillis(5);
      }
      cluster.network.cut(copy.id, witness.id, false);
      cluster.network.connectAll();
      if (stopsGracefully) {
        cluster.world.passMillis(100);
      }
      copy.kill();
      if (!witnessSeesRestart) {
        witness.kill();
      }
      copy.lastWords = null;
      Throwable exit = catchThrowable(copy::start);
      cluster.world.passMillis(100);
      witness.kill();
      cluster.network.heal();
      cluster.world.passMillis(5000);

      assertThat(copy.lastWords).as("after %d ms: %s", millis, exit).contains("newer data");
      assertThat(cluster.findLeader()).isNull();
    }
  }

  /** Returns a stopped cluster that has the same IDs, but other directories. */
  private static RaftCluster formerCluster() {
    RaftCluster former = new RaftCluster(6, 3);
    former.members.values().forEach(Member::kill);
    former.members.values().forEach(Member::wipe);
    former.members.values().forEach(Member::start);
    write(former);
    former.member(1).machine().barrier();
    former.members.values().forEach(Member::kill);
    return former;
  }

  private static void write(RaftCluster cluster) {
    var command = cluster.leader().propose();
    cluster.world.passMillis(2500);
    assertThat(command.appliedAt).isPositive();
  }
}
