// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.cairn.apiprotos.etcdserverpb.Compare;
import io.cairn.apiprotos.etcdserverpb.PutRequest;
import io.cairn.apiprotos.etcdserverpb.RangeRequest;
import io.cairn.apiprotos.etcdserverpb.RequestOp;
import io.cairn.apiprotos.etcdserverpb.TxnRequest;
import io.cairn.apiprotos.etcdserverpb.TxnResponse;
import io.cairn.conformancetests.Seeds;
import io.cairn.endtoend.Eventually;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two sites have two voters each. In each round one site is lost, and a member of the other takes
 * over, while processes are killed. No lock is granted twice, and all members return by themselves.
 */
@Tag("soak")
final class TakeoverIT {
  private static final int ROUNDS = Integer.getInteger("cairn.takeover.rounds", 20);
  private static final String FORCE = "--force-new-cluster";
  private static final long TRY_MILLIS = 1_000;

  /** Three members start a JVM each, and rejoin one after the other. */
  private static final Duration RETURN_TIME = Cluster.PATIENCE.multipliedBy(3);

  private final long seed = Long.getLong("cairn.seed", Seeds.baseOfThisRun());
  private final Random random = new Random(seed);

  @TempDir Path folder;

  @Test
  void noLockIsGrantedTwiceAndAllMembersReturn() throws Exception {
    try (Cluster cluster =
        Cluster.prepare(
            "takeover",
            4,
            folder,
            "--auto-rejoin",
            "--peer-client-cert-auth",
            "--repair-limit=0")) {
      RemediesIT.issueCertificates(cluster, folder);
      cluster.start();
      for (int round = 1; round <= ROUNDS; round++) {
        List<ClusterMember> order = new ArrayList<>(cluster.members());
        Collections.shuffle(order, random);
        System.out.printf("takeover: -Dcairn.seed=%d, round %d, %s%n", seed, round, order);
        new Round(cluster, order, ByteString.copyFromUtf8("lock/" + round)).play();
      }
    }
  }

  private final class Round {
    private final Cluster cluster;
    private final ClusterMember survivor;
    private final ClusterMember neighbour;
    private final List<ClusterMember> lost;
    private final ByteString lock;

    Round(Cluster cluster, List<ClusterMember> order, ByteString lock) {
      this.cluster = cluster;
      this.survivor = order.get(0);
      this.neighbour = order.get(1);
      this.lost = order.subList(2, 4);
      this.lock = lock;
    }

    void play() throws Exception {
      cluster.awaitAgreement();
      lost.forEach(ClusterMember::kill);
      takeOver();
      if (!neighbour.isUp()) {
        // A majority that has never reached the survivor would go on.
        neighbour.launch();
        Eventually.holds("the neighbour hears of it", Cluster.PATIENCE, this::hasNeighbourHeard);
      }
      contest();
      survivor.launch();
      for (ClusterMember member : cluster.members()) {
        assertThat(awaitHolder(member, RETURN_TIME)).isEqualTo(survivor.name());
      }
      assertThat(cluster.memberList()).hasSize(4).noneMatch(member -> member.getIsLearner());
    }

    /** After a kill, the survivor starts with the option still set, as under a supervisor. */
    private void takeOver() throws Exception {
      if (random.nextInt(3) == 0) {
        neighbour.kill();
      }
      survivor.flags(FORCE);
      for (int kills = random.nextInt(3); kills > 0; kills--) {
        survivor.kill();
        survivor.launch();
        Eventually.pause(random.nextInt(8_000));
      }
      survivor.kill();
      survivor.start();
      survivor.removeFlag(FORCE);
      assertThat(awaitHolder(survivor, Cluster.PATIENCE)).isEqualTo(survivor.name());
    }

    private boolean hasNeighbourHeard() {
      return neighbour.process().logLines().stream()
          .anyMatch(line ->
              line.contains("does not vote")
                  || line.contains("has taken over")
                  || line.contains("ready to serve"));
    }

    /** The lost site returns while the survivor is down for the manual's restart. */
    private void contest() throws Exception {
      Eventually.pause(random.nextBoolean() ? 0 : random.nextInt(5_000));
      survivor.kill();
      for (ClusterMember member : lost) {
        member.launch();
      }
      if (random.nextBoolean()) {
        neighbour.kill();
        neighbour.launch();
      }
      long untilNanos = System.nanoTime() + Duration.ofSeconds(12).toNanos();
      while (System.nanoTime() - untilNanos < 0) {
        for (ClusterMember member : cluster.without(survivor)) {
          assertThat(findHolder(member))
              .as("the holder of the lock at %s", member)
              .isIn(Optional.empty(), Optional.of(survivor.name()));
        }
        Eventually.pause(200);
      }
    }

    /** A member that has exited would need a person. */
    private String awaitHolder(ClusterMember member, Duration max) throws Exception {
      return Eventually.find(
          "the lock at " + member,
          max,
          () -> {
            assertThat(member.isUp()).as("%s runs:%n%s", member, member.process().log()).isTrue();
            return findHolder(member);
          });
    }

    /** Takes the lock for {@code member} if it is free. The result is empty if the call fails. */
    private Optional<String> findHolder(ClusterMember member) {
      PutRequest.Builder put =
          PutRequest.newBuilder().setKey(lock).setValue(ByteString.copyFromUtf8(member.name()));
      TxnRequest request =
          TxnRequest.newBuilder()
              .addCompare(
                  Compare.newBuilder()
                      .setKey(lock)
                      .setTarget(Compare.CompareTarget.CREATE)
                      .setCreateRevision(0))
              .addSuccess(RequestOp.newBuilder().setRequestPut(put))
              .addFailure(
                  RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(lock)))
              .build();
      try {
        TxnResponse response = member.client().kv(TRY_MILLIS).txn(request);
        return Optional.of(
            response.getSucceeded()
                ? member.name()
                : response.getResponses(0).getResponseRange().getKvs(0).getValue().toStringUtf8());
      } catch (StatusRuntimeException _) {
        member.client().reconnect();
        return Optional.empty();
      }
    }
  }
}
