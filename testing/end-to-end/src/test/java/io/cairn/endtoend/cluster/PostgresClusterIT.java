// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.apiprotos.etcdserverpb.HashKVRequest;
import io.cairn.apiprotos.etcdserverpb.Member;
import io.cairn.conformancetests.protocol.ProtocolExamination;
import io.cairn.conformancetests.report.Report;
import io.cairn.endtoend.Etcdctl;
import io.cairn.endtoend.Eventually;
import io.cairn.endtoend.ProtocolIT;
import io.cairn.endtoend.ServerProcess;
import io.cairn.endtoend.ledger.History;
import io.cairn.endtoend.ledger.Ledger;
import io.cairn.endtoend.ledger.LedgerClients;
import io.cairn.endtoend.ledger.ResumingWatcher;
import io.cairn.endtoend.monitoring.MetricsPage;
import io.cairn.endtoend.postgres.PostgresServer;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members with {@code --consensus postgres} on real database servers. */
final class PostgresClusterIT {
  /** The number of acknowledged writes between two faults. */
  private static final int PROGRESS = 30;

  @TempDir Path folder;

  /** {@code -Dcairn.postgres.direct=true} runs the kit on one member without the pooler. */
  @Test
  void membersSpeakTheProtocolThroughAPooler() throws Exception {
    boolean direct = Boolean.getBoolean("cairn.postgres.direct");
    try (PostgresServer database = PostgresServer.start();
        Cluster cluster =
            Cluster.start(
                "postgres-protocol",
                direct ? 1 : 3,
                folder,
                flags(database, direct ? database.address() : database.startPooler()))) {
      assertThat(cluster.leader()).isNotNull();

      Report report = new ProtocolExamination(cluster.endpoints()).run();

      ProtocolIT.keep(report, "postgres");
      ProtocolIT.assertConformant(report);
    }
  }

  @Test
  void promisesHoldWhileMembersAndDatabasesFail() throws Exception {
    Ledger ledger = new Ledger();
    try (PostgresServer primary = PostgresServer.start();
        PostgresServer standby = primary.startStandby(true);
        Cluster cluster =
            Cluster.start(
                "postgres-faults",
                2,
                folder,
                flags(primary, primary.address(), standby.address()));
        ResumingWatcher watcher = new ResumingWatcher(cluster::clients, 0)) {
      try (var _ = LedgerClients.start(ledger, cluster::clients, 4, "c", 1)) {
        for (int i = 0; i < 5; i++) {
          awaitProgress(ledger);
          primary.execute(
              "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'cairn'");
        }
        ClusterMember first = cluster.leader();
        ClusterMember second = cluster.without(first).getFirst();
        first.pause();
        Eventually.holds(
            "one survivor leads",
            Cluster.PATIENCE,
            () -> second.status().getLeader() == second.id());
        first.resume();
        second.kill();
        awaitProgress(ledger);
        primary.crash();
        second.launch();
        primary.restart();
        second.process().awaitReady();
        awaitProgress(ledger);
        standby.promote();
        for (ClusterMember member : cluster.members()) {
          var _ = cluster.write(Cluster.PATIENCE, List.of(member));
        }
        awaitProgress(ledger);
      }

      History history = LedgerCheck.keeps(cluster, ledger);
      watcher.finish(history.latest(), Cluster.PATIENCE);
      assertThat(watcher.violations(history)).isEmpty();
      assertThat(primary.query("SELECT pg_is_in_recovery()")).as("still a primary").isEqualTo("f");
    }
  }

  @Test
  void storeMovesFromRaftAndOutlivesItsMembersButNotALossOfCommits() throws Exception {
    try (PostgresServer primary = PostgresServer.start();
        Cluster cluster = Cluster.start("postgres-life", 1, folder)) {
      ClusterMember member = cluster.members().getFirst();
      Cluster.fill(member, 2_000);
      long revision = cluster.write(Cluster.PATIENCE, cluster.members());
      int hash = hash(member, revision);

      restoreFromItsBackup(member);
      member.flags(flags(primary, primary.address()));
      assertThat(refusal(member)).contains("start once with --force-new-cluster");
      member.flags("--force-new-cluster");
      member.start();
      assertThat(hash(member, revision)).isEqualTo(hash);

      long formerId = member.id();
      member.kill();
      member.wipe();
      String archive = "--archive-url=" + Files.createDirectory(folder.resolve("archive"));
      member.flags("--force-new-cluster=false", archive);
      member.start();
      assertThat(hash(member, revision)).isEqualTo(hash);
      assertThat(cluster.memberList())
          .extracting(Member::getID)
          .containsExactly(member.id())
          .doesNotContain(formerId);

      try (PostgresServer standby = primary.startStandby(false)) {
        standby.promote();
        long lost = cluster.write(Cluster.PATIENCE, cluster.members());
        int lostHash = hash(member, lost);
        Eventually.holds(
            "the archive has the write",
            Cluster.PATIENCE,
            () ->
                MetricsPage.at(URI.create(member.endpoint())).sum("cairn_archive_revision")
                    == lost);
        member.stop();
        member.flags(flags(standby, standby.address()));
        assertThat(refusal(member)).contains("has lost commits", "--force-new-cluster");

        restore(member, "archive", "restore", archive, "--bump-revision=0");
        member.flags("--force-new-cluster", "--postgres-schema=restored");
        member.start();
        assertThat(hash(member, lost)).isEqualTo(lostHash);
      }
    }
  }

  private void restoreFromItsBackup(ClusterMember member) throws Exception {
    String backup = folder.resolve("backup.db").toString();
    var _ = new Etcdctl(member.endpoint()).ok("snapshot", "save", backup);
    restore(member, "snapshot", "restore", backup);
  }

  private static void restore(ClusterMember member, String... arguments) throws Exception {
    member.kill();
    member.wipe();
    List<String> command = new ArrayList<>();
    command.add(ServerProcess.launcher().resolveSibling("cairnutl").toString());
    command.addAll(List.of(arguments));
    command.add("--data-dir=" + member.dataDir());
    ServerProcess.Ended restore = ServerProcess.run(null, Map.of(), command);
    assertThat(restore.exitCode()).as("%s", restore.lines()).isZero();
  }

  private static String refusal(ClusterMember member) throws Exception {
    member.launch();
    ServerProcess.Ended ended = member.process().awaitEnd(Cluster.PATIENCE.toSeconds());
    assertThat(ended.exitCode()).isNotZero();
    return String.join("\n", ended.lines());
  }

  private static int hash(ClusterMember member, long revision) {
    HashKVRequest request = HashKVRequest.newBuilder().setRevision(revision).build();
    return member.client().maintenance().hashKV(request).getHash();
  }

  private static void awaitProgress(Ledger ledger) throws Exception {
    long wanted = ledger.revisionSeen() + PROGRESS;
    Eventually.holds("further writes", Cluster.PATIENCE, () -> ledger.revisionSeen() >= wanted);
  }

  static String[] flags(PostgresServer server, String... addresses) throws IOException {
    return new String[] {
      "--consensus=postgres",
      "--postgres-url=" + PostgresServer.url(addresses),
      "--postgres-password-file=" + server.passwordFile()
    };
  }
}
