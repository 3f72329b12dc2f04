// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.cairn.consensuspostgres.jdbc.PostgresServer;
import io.cairn.endtoend.Cairnutl;
import io.cairn.endtoend.Concurrent;
import io.cairn.endtoend.Etcdctl;
import io.cairn.endtoend.GrpcClient;
import io.cairn.endtoend.SeenState;
import io.cairn.endtoend.ServerProcess;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores clusters from Cairn and etcd backups with {@code cairnutl}. */
@Concurrent
final class RestoreIT {
  private static final int REQUESTS = 200;
  private static final List<String> BACKENDS = List.of("lmdb", "sqlite", "rocksdb");

  @TempDir Path folder;

  @Test
  void clusterGoesOnWhereTheBackupOfCairnEnds() throws Exception {
    assumeThat(Cluster.kind()).isEqualTo(ServerProcess.Kind.CAIRN);
    Path backup = folder.resolve("backup.db");
    List<String> before = backup(ServerProcess.Kind.CAIRN, backup);

    try (Cluster cluster = Cluster.prepare("restore", BACKENDS.size(), folder)) {
      for (int i = 0; i < BACKENDS.size(); i++) {
        ClusterMember member = cluster.members().get(i);
        member.flags("--backend", BACKENDS.get(i));
        restore(backup, cluster, member, BACKENDS.get(i));
      }
      cluster.start();

      for (ClusterMember member : cluster.members()) {
        assertThat(SeenState.of(member.client())).as("at %s", member).isEqualTo(before);
      }
      // The log does not have the restored content, so a later member needs a snapshot.
      ClusterMember joined = cluster.add(false);
      joined.start();
      Map<String, Integer> hashes = cluster.hashes();
      assertThat(hashes).hasSize(4);
      assertThat(hashes.values().stream().distinct()).as("%s", hashes).hasSize(1);
    }
  }

  @Test
  void memberGoesOnWhereTheBackupOfEtcdEnds() throws Exception {
    assumeThat(Cluster.kind()).isEqualTo(ServerProcess.Kind.CAIRN);
    Path backup = folder.resolve("backup.db");
    List<String> before = backup(ServerProcess.Kind.ETCD, backup);
    String status = new Etcdctl("").ok("snapshot", "status", backup.toString(), "-w", "fields");
    // etcd 3.4 counts entries, whereas later releases count keys. It also reports no version.
    assertThat(Cairnutl.ok("snapshot", "status", backup.toString(), "-w", "fields"))
        .containsAll(status.lines().filter(line -> !line.startsWith("\"Keys\"")).toList());

    try (Cluster cluster = Cluster.prepare("restore-etcd", 1, folder)) {
      restore(backup, cluster, cluster.members().getFirst(), "rocksdb");
      cluster.start();

      assertThat(SeenState.of(cluster.members().getFirst().client())).isEqualTo(before);
    }
  }

  @Test
  @Tag("soak")
  void heapOfARestoreDoesNotGrowWithTheBackup() throws Exception {
    Path backup = folder.resolve("backup.db");
    try (ServerProcess server =
            ServerProcess.start(ServerProcess.Kind.CAIRN, folder.resolve("source"));
        GrpcClient client = new GrpcClient("127.0.0.1", server.port())) {
      for (int i = 0; i < 1500; i++) {
        client.putZeros("k", 200_000);
      }
      Cairnutl.ok("snapshot", "save", backup.toString(), "--endpoints=127.0.0.1:" + server.port());
    }

    ServerProcess.Ended ended =
        ServerProcess.run(
            null,
            Map.of("CAIRN_JAVA_OPTIONS", "-Xlog:gc"),
            List.of(
                Cairnutl.PROGRAM,
                "snapshot",
                "restore",
                backup.toString(),
                "--data-dir=" + folder.resolve("restored")));

    assertThat(ended.exitCode()).as("%s", ended.lines()).isZero();
    assertThat(
            Pattern.compile("M->(\\d+)M")
                .matcher(String.join(" ", ended.lines()))
                .results()
                .map(size -> Integer.parseInt(size.group(1))))
        .as("megabytes in use after each collection")
        .isNotEmpty()
        .allMatch(megabytes -> megabytes < 96);
  }

  @Test
  @Tag("soak")
  void backupIsRestoredWithoutRaftAndWithoutADurableBackend() throws Exception {
    Path backup = folder.resolve("backup.db");
    List<String> before = backup(ServerProcess.Kind.CAIRN, backup);

    try (PostgresServer database = PostgresServer.start();
        Cluster cluster =
            Cluster.prepare(
                "restore-memory",
                1,
                folder,
                PostgresClusterIT.flags(database, database.address()))) {
      ClusterMember member = cluster.members().getFirst();
      Cairnutl.ok(
          "snapshot",
          "restore",
          backup.toString(),
          "--data-dir=" + member.dataDir(),
          "--consensus=postgres",
          "--bump-revision=0",
          "--backend=memory");
      member.flags("--backend=memory", "--force-new-cluster");
      member.start();
      assertThat(SeenState.of(member.client())).isEqualTo(before);
      Cluster.fill(member, 10);
      List<String> later = SeenState.of(member.client());

      member.kill();
      member.flags("--force-new-cluster=false");
      member.start();

      assertThat(SeenState.of(member.client())).isEqualTo(later);
    }
  }

  /**
   * Takes a backup of a server with some history, and returns the server's client-visible state.
   */
  private List<String> backup(ServerProcess.Kind kind, Path file) throws Exception {
    try (ServerProcess server = ServerProcess.start(kind, folder.resolve("source"));
        GrpcClient client = new GrpcClient("127.0.0.1", server.port())) {
      SeenState.fill(client, REQUESTS, kind == ServerProcess.Kind.CAIRN);
      List<String> seen = SeenState.of(client);
      new Etcdctl("127.0.0.1:" + server.port()).ok("snapshot", "save", file.toString());
      return seen;
    }
  }

  private static void restore(Path backup, Cluster cluster, ClusterMember member, String backend)
      throws Exception {
    List<String> lines =
        member.restore(
            cluster.members(),
            List.of(
                "snapshot",
                "restore",
                backup.toString(),
                "--backend",
                backend,
                "--bump-revision=0"));
    assertThat(lines).anyMatch(line -> line.contains("\tadded member\t"));
  }
}
