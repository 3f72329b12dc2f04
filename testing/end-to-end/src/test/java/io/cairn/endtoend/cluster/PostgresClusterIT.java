// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.cairn.apiprotos.etcdserverpb.Member;
import io.cairn.apiprotos.etcdserverpb.PutRequest;
import io.cairn.apiprotos.etcdserverpb.PutResponse;
import io.cairn.apiprotos.etcdserverpb.RangeRequest;
import io.cairn.conformancetests.report.Report;
import io.cairn.consensuspostgres.jdbc.PostgresServer;
import io.cairn.endtoend.Cairnutl;
import io.cairn.endtoend.Etcdctl;
import io.cairn.endtoend.Eventually;
import io.cairn.endtoend.ProtocolIT;
import io.cairn.endtoend.ServerProcess;
import io.cairn.endtoend.ledger.History;
import io.cairn.endtoend.ledger.Ledger;
import io.cairn.endtoend.ledger.LedgerClients;
import io.cairn.endtoend.ledger.ResumingWatcher;
import io.cairn.endtoend.monitoring.MetricsPage;
import io.cairn.endtoend.monitoring.MonitoringFiles;
import io.grpc.Status;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members with {@code --consensus postgres} on real database servers. */
final class PostgresClusterIT {
  /** The number of acknowledged writes between two faults. */
  private static final int PROGRESS = 30;

  private static final String OUTAGE = "cannot use the database";

  /** Makes the log refuse new rows. A full disk also allows the updates of the other tables. */
  private static final String FILL_DISK =
      """
      CREATE FUNCTION disk_full() RETURNS trigger LANGUAGE plpgsql AS
        $$ BEGIN RAISE 'No space left on device' USING ERRCODE = '53100'; END $$;
      CREATE TRIGGER disk_full BEFORE INSERT ON cairn.log FOR EACH ROW EXECUTE FUNCTION disk_full();
      """;

  @TempDir Path folder;

  /** {@code -Dcairn.postgres.direct=true} runs the kit on one member without the pooler. */
  @Test
  @Tag("soak")
  void membersSpeakTheProtocolWithMutualTlsAndALogin() throws Exception {
    boolean direct = Boolean.getBoolean("cairn.postgres.direct");
    try (PostgresServer database = PostgresServer.start();
        Cluster cluster =
            Cluster.prepare(
                "postgres-protocol",
                direct ? 1 : 3,
                folder,
                flags(database, direct ? database.address() : database.startPooler()))) {
      SecureClients clients = SecureClients.start(cluster, folder);

      clients.assertEtcdctlWorks();
      clients.assertJetcdWorks();
      Report report = clients.runProtocolKit();

      ProtocolIT.keep(report, direct ? "postgres-direct" : "postgres");
      ProtocolIT.assertConformant(report);
    }
  }

  @Test
  void promisesHoldWhileMembersAndDatabasesFail() throws Exception {
    try (PostgresServer primary = PostgresServer.start();
        PostgresServer standby = primary.startStandby(true);
        Cluster cluster =
            Cluster.prepare(
                "postgres-faults",
                2,
                folder,
                flags(primary, primary.address(), standby.address()))) {
      // The member on disk starts first and leads, so the member that is killed loses its store.
      cluster.members().getFirst().start();
      cluster.members().getLast().flags("--backend=memory");
      cluster.start();
      runFaults(cluster, primary, standby);
    }
  }

  private static void runFaults(Cluster cluster, PostgresServer primary, PostgresServer standby)
      throws Exception {
    Ledger ledger = new Ledger();
    try (ResumingWatcher watcher = new ResumingWatcher(cluster::clients, 0);
        LeasePair leases = LeasePair.grant(cluster)) {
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
      leases.assertOnlyTheRenewedOneSurvives();
      assertThat(primary.query("SELECT pg_is_in_recovery()")).as("still a primary").isEqualTo("f");
    }
  }

  @Test
  @Tag("soak")
  void storeMovesBetweenEnginesAndOutlivesOutagesAndMembersButNotALossOfCommits() throws Exception {
    try (PostgresServer primary = PostgresServer.start();
        Cluster cluster = Cluster.start("postgres-life", 1, folder)) {
      ClusterMember member = cluster.members().getFirst();
      Cluster.fill(member, 2_000);
      long revision = cluster.write(Cluster.PATIENCE, cluster.members());
      int hash = hash(member, revision);

      member.kill();
      member.flags(flags(primary, primary.address()));
      member.flags("--force-new-cluster");
      assertThat(refusal(member)).contains("may hold later writes", "snapshot save");
      member.flags("--force-new-cluster=false", "--consensus=raft", "--postgres-url=");
      member.start();

      restore(member, "snapshot", "restore", backUp(member), "--bump-revision=0");
      member.flags(flags(primary, primary.address()));
      assertThat(refusal(member)).contains("start once with --force-new-cluster");
      member.flags("--force-new-cluster");
      member.start();
      assertThat(hash(member, revision)).isEqualTo(hash);

      assertThat(MonitoringFiles.journalMetrics()).isNotEmpty().allMatch(metrics(member)::has);

      assertOutlives(
          member,
          "read-only",
          () -> primary.set("default_transaction_read_only", "on"),
          () -> primary.set("default_transaction_read_only", "off"));
      assertOutlives(
          member,
          "free some space",
          () -> primary.execute(FILL_DISK),
          () -> primary.execute("DROP FUNCTION disk_full CASCADE"));

      long formerId = member.id();
      member.kill();
      member.wipe();
      try (PostgresServer standby = primary.startStandby(false)) {
        standby.crash(); // The standby misses all further commits.
        String archive = "--archive-url=" + Files.createDirectory(folder.resolve("archive"));
        member.flags(flags(primary, primary.address(), standby.address()));
        member.flags("--force-new-cluster=false", archive);
        member.start();
        assertThat(hash(member, revision)).isEqualTo(hash);
        assertThat(cluster.memberList())
            .extracting(Member::getID)
            .containsExactly(member.id())
            .doesNotContain(formerId);

        long lost = cluster.write(Cluster.PATIENCE, cluster.members());
        int lostHash = hash(member, lost);
        Eventually.holds(
            "the archive has the write",
            Cluster.PATIENCE,
            () -> metrics(member).sum("cairn_archive_revision") == lost);
        primary.crash();
        standby.restart();
        standby.promote();
        assertThat(awaitFailure(member)).contains("has lost commits", "--force-new-cluster");
        member.flags(flags(standby, standby.address()));
        assertThat(refusal(member)).contains("has lost commits", "--force-new-cluster");

        restore(member, "archive", "restore", archive, "--bump-revision=0");
        member.flags("--force-new-cluster", "--postgres-schema=restored");
        member.start();
        assertThat(hash(member, lost)).isEqualTo(lostHash);

        assertThat(hash(startOnRaft(cluster, backUp(member)), lost)).isEqualTo(lostHash);
      }
    }
  }

  /** Checks what clients and operators see while the database refuses writes, and afterwards. */
  private static void assertOutlives(
      ClusterMember member, String cause, DatabaseChange fault, DatabaseChange repair)
      throws Exception {
    PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(cause)).build();
    long revision = member.client().kv().put(put).getHeader().getRevision();
    int logged = outages(member).size();

    fault.run();
    Future<PutResponse> refused = member.client().kvFuture().put(put);

    Eventually.holds(
        "the outage in the metrics",
        Cluster.PATIENCE,
        () -> metrics(member).sum("cairn_journal_available") == 0);
    assertThat(refused)
        .failsWithin(Cluster.PATIENCE)
        .withThrowableThat()
        .extracting(failure -> Status.fromThrowable(failure).getCode())
        .isEqualTo(Status.Code.UNAVAILABLE);
    RangeRequest read =
        RangeRequest.newBuilder().setKey(put.getKey()).setSerializable(true).build();
    assertThat(member.client().kv().range(read).getKvs(0).getModRevision()).isEqualTo(revision);
    assertThat(outages(member).stream().skip(logged)).singleElement().asString().contains(cause);

    repair.run();

    Eventually.holds(
        "a write after the outage",
        Cluster.PATIENCE,
        () -> member.client().kv().put(put).getHeader().getRevision() > revision);
    assertThat(metrics(member).sum("cairn_journal_available")).isEqualTo(1);
  }

  private static List<String> outages(ClusterMember member) {
    return member.process().logLines().stream().filter(line -> line.contains(OUTAGE)).toList();
  }

  private static MetricsPage metrics(ClusterMember member) throws Exception {
    return MetricsPage.at(URI.create(member.endpoint()));
  }

  private String backUp(ClusterMember member) throws Exception {
    String backup = folder.resolve("backup.db").toString();
    var _ = new Etcdctl(member.endpoint()).ok("snapshot", "save", backup);
    return backup;
  }

  private static ClusterMember startOnRaft(Cluster cluster, String backup) throws Exception {
    ClusterMember member = cluster.prepareMember();
    String alone = member.name() + "=" + member.peerUrl();
    member.cluster(alone, false);
    restore(
        member,
        "snapshot",
        "restore",
        backup,
        "--bump-revision=0",
        "--name=" + member.name(),
        "--initial-cluster=" + alone,
        "--initial-advertise-peer-urls=" + member.peerUrl());
    member.start();
    return member;
  }

  private static void restore(ClusterMember member, String... arguments) throws Exception {
    member.process().close();
    member.wipe();
    Cairnutl.run(List.of(arguments), "--data-dir=" + member.dataDir()).ok();
  }

  static String refusal(ClusterMember member) throws Exception {
    member.launch();
    return awaitFailure(member);
  }

  static String awaitFailure(ClusterMember member) throws Exception {
    ServerProcess.Ended ended = member.process().awaitEnd(Cluster.PATIENCE.toSeconds());
    assertThat(ended.exitCode()).isNotZero();
    return String.join("\n", ended.lines());
  }

  private static int hash(ClusterMember member, long revision) {
    return member.client().hash(revision).getHash();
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

  private interface DatabaseChange {
    void run() throws Exception;
  }
}
