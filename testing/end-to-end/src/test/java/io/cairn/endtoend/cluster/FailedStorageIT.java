// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.cairn.apiprotos.etcdserverpb.AlarmRequest;
import io.cairn.apiprotos.etcdserverpb.AlarmResponse;
import io.cairn.apiprotos.etcdserverpb.CompactionRequest;
import io.cairn.apiprotos.etcdserverpb.HashKVRequest;
import io.cairn.endtoend.Eventually;
import io.cairn.endtoend.ServerProcess;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The storage of one member fails, and the others go on writing without an alarm.
 *
 * <p>A file size limit simulates a full disk, because setting the limit needs no privileges. Writes
 * beyond the limit fail, even within an existing file.
 */
@Timeout(600)
@Tag("soak")
final class FailedStorageIT {
  /** Log segments fit, but the engine's file does not. */
  private static final long ENGINE_FAILS_BYTES = 16 << 20;

  private static final long LOG_FAILS_BYTES = 1 << 20;
  private static final ByteString LARGE = ByteString.copyFrom(new byte[1 << 20]);
  private static final String ENGINE_FAILED = "the storage engine failed, so this member stops";

  @TempDir Path scratch;

  private int written;

  @Test
  void othersGoOnWritingWithoutAnAlarm() throws Exception {
    try (Cluster cluster = Cluster.start("failed-storage", 3, scratch, "--backend=lmdb")) {
      // This writes more data than fits between two barriers, and more entries than the log retains
      // for followers.
      for (int i = 0; i < 40; i++) {
        putLarge(cluster.leader());
      }
      Cluster.fill(cluster.leader(), 5_500);

      failWhileReceivingSnapshot(cluster);
      failUnderWrites(cluster, cluster.leader(), ENGINE_FAILS_BYTES, ENGINE_FAILED);
      failUnderWrites(cluster, cluster.follower(), ENGINE_FAILS_BYTES, ENGINE_FAILED);
      failUnderWrites(cluster, cluster.leader(), LOG_FAILS_BYTES, "so the member stops");
      failWhileCompacting(cluster);

      assertThat(Set.copyOf(cluster.hashes().values())).hasSize(1);
    }
  }

  private void failWhileReceivingSnapshot(Cluster cluster) throws Exception {
    List<ClusterMember> voters = cluster.members();
    ClusterMember learner = cluster.add(true);
    learner.launch();
    limit(learner, ENGINE_FAILS_BYTES);

    Eventually.holds(
        "the snapshot fails", Cluster.PATIENCE, () -> learner.process().log().contains("engine-2"));

    assertWritable(cluster, voters);
    learner.kill();
    learner.start();
    assertThat(learner.process().log()).contains("applied snapshot");
    cluster.remove(learner);
    learner.kill();
  }

  private void failUnderWrites(Cluster cluster, ClusterMember victim, long limit, String line)
      throws Exception {
    limit(victim, limit);

    // The victim receives writes until it exits, so any alarm would come from the victim.
    Eventually.holds(
        victim + " stops",
        Cluster.PATIENCE,
        () -> {
          try {
            putLarge(victim);
          } catch (StatusRuntimeException e) {
            assertThat(e).hasMessageNotContaining("database space exceeded");
          }
          return !victim.process().isRunning();
        });

    recover(cluster, victim, line);
  }

  private void failWhileCompacting(Cluster cluster) throws Exception {
    Cluster.fill(cluster.leader(), 3_000);
    cluster.awaitAgreement();
    ClusterMember victim = cluster.leader();
    long revision = victim.status().getHeader().getRevision();
    // A hash request waits until the engine has committed all writes, so the next commit belongs to
    // the compaction.
    var _ = victim.client().maintenance().hashKV(HashKVRequest.getDefaultInstance());
    limit(victim, ENGINE_FAILS_BYTES);

    CompactionRequest request = CompactionRequest.newBuilder().setRevision(revision).build();
    var _ = cluster.without(victim).getFirst().client().kv().compact(request);

    assertThat(victim.process().awaitEnd(Cluster.PATIENCE.toSeconds()).exitCode()).isNotZero();
    recover(cluster, victim, ENGINE_FAILED);
  }

  private static void recover(Cluster cluster, ClusterMember victim, String line) throws Exception {
    assertThat(victim.process().log()).contains(line);
    assertWritable(cluster, cluster.without(victim));
    victim.start();
    assertWritable(cluster, List.of(victim));
  }

  private static void assertWritable(Cluster cluster, List<ClusterMember> members)
      throws Exception {
    for (ClusterMember member : members) {
      AlarmResponse alarms =
          Eventually.find(
              "the alarms",
              Cluster.PATIENCE,
              () ->
                  Optional.of(
                      member.client().maintenance().alarm(AlarmRequest.getDefaultInstance())));
      assertThat(alarms.getAlarmsList()).isEmpty();
      var _ = cluster.write(Cluster.PATIENCE, List.of(member));
    }
  }

  private void putLarge(ClusterMember through) {
    ByteString key = ByteString.copyFromUtf8("large/" + written++);
    through.client().put(key, LARGE);
  }

  private static void limit(ClusterMember member, long fileBytes) throws Exception {
    List<String> command =
        List.of("prlimit", "--pid", Long.toString(member.process().pid()), "--fsize=" + fileBytes);
    ServerProcess.run(command).ok();
  }
}
