// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.cairn.apiprotos.etcdserverpb.HashKVRequest;
import io.cairn.consensuspostgres.jdbc.PostgresServer;
import io.cairn.endtoend.Eventually;
import io.cairn.endtoend.Http;
import io.cairn.endtoend.ServerProcess;
import io.cairn.endtoend.ledger.History;
import io.cairn.endtoend.ledger.Ledger;
import io.cairn.endtoend.ledger.LedgerClients;
import io.cairn.endtoend.ledger.ResumingWatcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows {@code docs/operate/upgrade.md} with members of this build and of the previous release.
 */
final class UpgradeIT {
  private static final Path CURRENT = ServerProcess.launcher();
  private static final long LEASE = 7;

  /** The number of acknowledged writes with each mixture of releases. */
  private static final int PROGRESS = 50;

  @TempDir Path folder;
  private Path previous;

  @BeforeEach
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void buildThePreviousRelease() throws Exception {
    previous = PreviousRelease.launcher();
  }

  @Test
  void clusterRollsForwardAndBackUnderLoad() throws Exception {
    try (Cluster cluster = Cluster.prepare("upgrade-raft", 3, folder)) {
      rollUnderLoad(cluster);
    }
  }

  @Test
  @Tag("soak")
  void clusterOnPostgresRollsForwardAndBackUnderLoad() throws Exception {
    try (PostgresServer database = PostgresServer.start();
        Cluster cluster =
            Cluster.prepare(
                "upgrade-postgres",
                2,
                folder,
                PostgresClusterIT.flags(database, database.address()))) {
      rollUnderLoad(cluster);
    }
  }

  private void rollUnderLoad(Cluster cluster) throws Exception {
    Files.createDirectory(folder.resolve("archive"));
    Files.writeString(folder.resolve("key"), "7".repeat(64));
    for (ClusterMember member : cluster.members()) {
      member.program(previous);
      member.flags(archiveFlags());
    }
    cluster.start();
    ClusterMember first = cluster.members().getFirst();
    first.client().grant(LEASE, 3600);
    var _ = post(first, "auth/role/add", "{'name':'kept'}");
    Ledger ledger = new Ledger();
    History history;

    try (ResumingWatcher watcher = new ResumingWatcher(cluster::clients, 0)) {
      try (var _ = LedgerClients.startPaced(ledger, cluster::clients, 2, "c", 1)) {
        awaitArchived(previous, progress(cluster, ledger));
        for (ClusterMember member : cluster.members()) {
          if (member == first) {
            member
                .kill(); // This build must also recover what the previous release left unfinished.
          }
          replace(member, CURRENT);
          progress(cluster, ledger);
        }
        awaitArchived(CURRENT, progress(cluster, ledger));

        for (ClusterMember member : cluster.members()) {
          replace(member, previous);
          progress(cluster, ledger);
        }
      }
      history = LedgerCheck.keeps(cluster, ledger);
      watcher.finish(history.latest(), Cluster.PATIENCE);
      assertThat(watcher.violations(history)).as("what a watcher saw").isEmpty();
    }

    assertArchiveRestores(first, history);
  }

  private void assertArchiveRestores(ClusterMember original, History history) throws Exception {
    long revision = history.latest();
    awaitArchived(CURRENT, revision);
    try (Cluster copy = Cluster.prepare("upgrade-restored", 1, folder.resolve("restored"))) {
      ClusterMember member = copy.members().getFirst();
      archiveTool(
          CURRENT,
          "restore",
          "--to-revision=" + revision,
          "--bump-revision=0",
          "--name=" + member.name(),
          "--data-dir=" + member.dataDir(),
          "--initial-advertise-peer-urls=" + member.peerUrl(),
          "--initial-cluster=" + member.name() + "=" + member.peerUrl());
      member.start();

      assertThat(History.read(member.client(), revision).revisions())
          .isEqualTo(history.revisions());
      var hash = HashKVRequest.newBuilder().setRevision(revision).build();
      assertThat(member.client().maintenance().hashKV(hash).getHash())
          .isEqualTo(original.client().maintenance().hashKV(hash).getHash());
      assertThat(post(member, "lease/leases", "{}").get("leases"))
          .hasToString("[{\"ID\":\"" + LEASE + "\"}]");
      assertThat(post(member, "auth/role/list", "{}").get("roles")).hasToString("[\"kept\"]");
    }
  }

  private static void replace(ClusterMember member, Path launcher) throws Exception {
    if (member.isUp()) {
      member.stop();
    }
    member.program(launcher);
    member.start();
  }

  /** Waits for further writes and until all members have them, and returns a recent revision. */
  private static long progress(Cluster cluster, Ledger ledger) throws Exception {
    int wanted = ledger.acknowledged() + PROGRESS;
    Eventually.holds("further writes", Cluster.PATIENCE, () -> ledger.acknowledged() >= wanted);
    cluster.awaitAgreement();
    return ledger.revisionSeen();
  }

  private String[] archiveFlags() {
    return new String[] {
      "--archive-url=file://" + folder.resolve("archive"),
      "--archive-key-file=" + folder.resolve("key")
    };
  }

  private void awaitArchived(Path launcher, long revision) throws Exception {
    Eventually.holds(
        "revision " + revision + " in the archive",
        Cluster.PATIENCE,
        () -> {
          archiveTool(launcher, "verify", "--to-revision=" + revision);
          return true;
        });
  }

  private void archiveTool(Path launcher, String... arguments) throws Exception {
    String[] tool = {launcher.resolveSibling("cairnutl").toString(), "archive"};
    List<String> command = Stream.of(tool, arguments, archiveFlags()).flatMap(Stream::of).toList();
    ServerProcess.Ended ended = ServerProcess.run(command);
    if (ended.exitCode() != 0) {
      throw new IOException(command + " failed: " + ended.lines());
    }
  }

  /** Calls the JSON gateway, and requires success. */
  private static JsonObject post(ClusterMember member, String method, String json)
      throws Exception {
    var response = Http.post(member.endpoint() + "/v3/" + method, json.replace('\'', '"'));
    return JsonParser.parseString(Http.ok(response)).getAsJsonObject();
  }
}
