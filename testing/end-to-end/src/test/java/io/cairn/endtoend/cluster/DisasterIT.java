// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import com.google.protobuf.ByteString;
import io.cairn.endtoend.Eventually;
import io.cairn.endtoend.ServerProcess;
import io.cairn.endtoend.ledger.History;
import io.cairn.endtoend.ledger.ResumingWatcher;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests members that lose their data, are rolled back, or lag far behind. */
@Tag("soak")
final class DisasterIT {
  private static final long END_SECONDS_MAX = 60;

  @TempDir Path folder;

  @Test
  void memberThatLostDataIsRefusedUntilItIsRemovedAndAdded() throws Exception {
    // etcd 3.4 lets a member vote after the member has lost its log.
    assumeThat(Cluster.kind()).isEqualTo(ServerProcess.Kind.CAIRN);
    try (Cluster cluster = Cluster.start("wiped", 3, folder)) {
      cluster.awaitAgreement();
      ClusterMember victim = cluster.follower();
      Path copy = folder.resolve("copy");
      victim.stop();
      victim.copyData(copy);
      victim.start();
      Cluster.fill(cluster.leader(), 100);
      cluster.awaitAgreement();
      victim.kill();
      victim.wipe();

      // The copy lacks the promises that the member made after the copy was taken.
      Files.move(copy, victim.dataDir());
      victim.launch();
      assertThat(refusal(victim)).containsPattern("(?is)remov.*add");
      victim.wipe();

      // The wiped member starts first as a founder, and then as a member of an existing cluster.
      victim.launch();
      assertThat(refusal(victim)).contains("has already been bootstrapped");
      victim.wipe();
      victim.cluster(true);
      victim.launch();
      assertThat(refusal(victim)).containsPattern("(?is)remov.*add");

      cluster.remove(victim);
      ClusterMember next = cluster.add(false);
      next.start();
      var hashes = cluster.hashes();
      assertThat(hashes.values()).as("%s", hashes).containsOnly(hashes.get(next.name()));
    }
  }

  /**
   * While a member is partitioned, the cluster writes more than the log retains, so the member
   * needs a snapshot. The watches and leases of that member's clients must survive.
   */
  @Test
  void memberThatIsFarBehindGetsTheStateOfTheOthers() throws Exception {
    boolean etcd = Cluster.kind() == ServerProcess.Kind.ETCD;
    int writes = etcd ? 12_000 : 4_000; // etcd 3.4 keeps 5000 entries in any case.
    String[] flags =
        etcd
            ? new String[] {"--snapshot-count", "500"}
            : new String[] {"--snapshot-count", "500", "--snapshot-catchup-entries", "200"};
    try (Cluster cluster = Cluster.start("behind", 3, folder, flags)) {
      var _ = cluster.write(Cluster.PATIENCE, cluster.members());
      ClusterMember late = cluster.follower();
      List<String> others = cluster.without(late).stream().map(ClusterMember::name).toList();
      long lease = late.client().grant(600);
      late.client().attach("leased", lease);
      try (ResumingWatcher watcher = new ResumingWatcher(() -> List.of(late.client()), 0)) {
        cluster.links().between(List.of(late.name()), others, new Link.Rule.Broken());
        Cluster.fill(Eventually.find("a leader", Cluster.PATIENCE, cluster::findLeader), writes);

        long begun = System.nanoTime();
        cluster.links().heal();
        cluster.awaitAgreement();

        System.out.printf(
            "a member that missed %d writes had them after %d ms%n",
            writes, (System.nanoTime() - begun) / 1_000_000);
        assertThat(late.process().logLines())
            .as("the state was sent, not the log")
            .anyMatch(line -> line.contains("snapshot"));
        History history =
            History.read(
                cluster.leader().client(), cluster.write(Cluster.PATIENCE, cluster.members()));
        watcher.finish(history.latest(), Cluster.PATIENCE);
        assertThat(watcher.violations(history)).as("what a watcher there has seen").isEmpty();
        assertThat(late.client().timeToLive(lease).getKeysList())
            .containsExactly(ByteString.copyFromUtf8("leased"));
      }

      // The installed snapshot must survive a restart.
      late.kill();
      late.start();
      var hashes = cluster.hashes();
      assertThat(hashes.values()).as("%s", hashes).containsOnly(hashes.get(late.name()));
    }
  }

  /** Waits until the member exits by itself, and returns its error message. */
  private static String refusal(ClusterMember member) throws Exception {
    var ended = member.process().awaitEnd(END_SECONDS_MAX);
    assertThat(ended.exitCode()).isNotZero();
    return String.join("\n", ended.lines());
  }
}
