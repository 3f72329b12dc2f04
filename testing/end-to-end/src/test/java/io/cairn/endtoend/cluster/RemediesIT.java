// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.cluster;

import static io.cairn.endtoend.cluster.PostgresClusterIT.refusal;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.apiprotos.etcdserverpb.RangeResponse;
import io.cairn.endtoend.Cairnutl;
import io.cairn.endtoend.Concurrent;
import io.cairn.endtoend.Etcdctl;
import io.cairn.endtoend.Eventually;
import io.cairn.endtoend.SeenState;
import io.cairn.environment.FileDisk;
import io.cairn.kernel.directory.DamageMarks;
import io.cairn.kernel.directory.Finding;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows the remedies that messages and the manual give for lost or damaged data on Raft. Members
 * run on RocksDB and are killed, so their latest writes are only in their logs. After each remedy,
 * every member must have the same keys, revisions and leases as before.
 */
@Concurrent
@Tag("soak")
final class RemediesIT {
  private static final String ROCKSDB = "--backend=rocksdb";

  @TempDir Path folder;
  private List<String> expected = List.of();

  @Test
  void soleMemberKeepsItsData() throws Exception {
    try (Cluster cluster = Cluster.start("remedies-sole", 1, folder, ROCKSDB)) {
      ClusterMember member = cluster.leader();
      fill(member);
      Path files = member.dataDir().resolve("member");

      member.kill();
      Files.createDirectory(files.resolve("engine-3"));
      Files.writeString(files.resolve("CURRENT"), "engine-3\n");
      assertThat(refusal(member)).contains("write the line 'engine-1'");
      Files.writeString(files.resolve("CURRENT"), "engine-1\n");
      startAndCompare(cluster);

      member.kill();
      Path log = folder.resolve("log");
      member.flags("--wal-dir=" + log);
      assertThat(refusal(member)).contains("move the files there", "symbolic link");
      Path unmounted = Files.move(files.resolve("wal"), folder.resolve("unmounted"));
      Files.createSymbolicLink(files.resolve("wal"), log);
      assertThat(refusal(member)).contains("mounted?");
      Files.move(unmounted, log);
      startAndCompare(cluster);

      Path backup = backUp(member);
      member.kill();
      var _ = RepairIT.damageLog(member);
      assertThat(refusal(member)).contains("restore a backup");
      member.wipe();
      Files.createFile(Files.createDirectories(files).resolve("RESTORING"));
      assertThat(refusal(member)).contains("remove the directory and restore again");
      member.wipe();
      ClusterMember.deleteTree(log);
      restore(backup, member, "--wal-dir=" + log, "--bump-revision=0");
      startAndCompare(cluster);
    }
  }

  @Test
  void operatorKeepsTheDataOfACluster() throws Exception {
    try (Cluster cluster = Cluster.start("remedies", 3, folder, ROCKSDB)) {
      fill(cluster.leader());
      copiesLeaveTheOriginalAlone(cluster);
      memberWithADamagedLogIsReplaced(cluster);
      markedMajorityStartsOnItsOldEngines(cluster);
      ClusterMember survivor = forceSurvivor(cluster);
      cluster.forget(cluster.without(survivor));
      var _ = cluster.add(false);
      startAndCompare(cluster);
      eachRestoreEndsOldRevisions(cluster, survivor);
    }
  }

  @Test
  void membersRejoinAForcedSurvivorAndTheirOwnLogDirectory() throws Exception {
    try (Cluster cluster =
        Cluster.prepare(
            "remedies-rejoin", 3, folder, ROCKSDB, "--auto-rejoin", "--peer-client-cert-auth")) {
      issueCertificates(cluster, folder);
      cluster.members().forEach(member -> member.flags("--wal-dir=" + logOf(member)));
      cluster.start();
      fill(cluster.leader());
      ClusterMember emptied = cluster.follower();

      emptied.kill();
      emptied.wipe();
      emptied.flags("--wal-dir=" + logOf(cluster.leader()));
      emptied.launch();
      Eventually.holds(
          "the log of another member is recognized",
          Cluster.PATIENCE,
          () -> emptied.process().log().contains("has the peer URLs"));
      emptied.kill();
      emptied.flags("--wal-dir=" + logOf(emptied));
      startAndCompare(cluster);
      assertThat(emptied.dataDir().resolve("repairs/1/member/wal"))
          .isDirectoryContaining("glob:**.wal");

      ClusterMember survivor = forceSurvivor(cluster);
      // One member has lost its disks, and one returns with them.
      ClusterMember lost = cluster.without(survivor).getFirst();
      lost.wipe();
      ClusterMember.deleteTree(logOf(lost));
      startAndCompare(cluster);
    }
  }

  private void copiesLeaveTheOriginalAlone(Cluster cluster) throws Exception {
    ClusterMember original = cluster.follower();
    ClusterMember copy = cluster.prepareMember();
    copy.cluster(copy.name() + "=" + copy.peerUrl(), false);
    original.pause();
    original.copyData(copy.dataDir());
    original.resume();
    startAndCompare(cluster);

    copy.flags("--force-new-cluster");
    assertThat(refusal(copy)).contains("needs no takeover");
    copy.flags("--force-new-cluster=false");
    assertThat(refusal(copy)).contains("unless the member runs elsewhere");

    startAndCompare(cluster);
  }

  private void memberWithADamagedLogIsReplaced(Cluster cluster) throws Exception {
    ClusterMember member = cluster.follower();
    member.kill();
    var _ = RepairIT.damageLog(member);
    assertThat(refusal(member)).contains("add it again with an empty data directory");

    cluster.remove(member);
    var _ = cluster.add(false);

    startAndCompare(cluster);
  }

  /** Two members await a rebuild, so there is no leader to send them a snapshot. */
  private void markedMajorityStartsOnItsOldEngines(Cluster cluster) throws Exception {
    List<ClusterMember> marked = cluster.without(cluster.members().getFirst());
    for (ClusterMember member : marked) {
      member.kill();
      new DamageMarks(new FileDisk(member.dataDir()))
          .mark(Finding.damage("a record failed its checksum"));
      member.flags("--auto-repair=false");
    }
    startAndCompare(cluster);

    ClusterMember rebuilt = marked.getFirst();
    rebuilt.kill();
    Path history = Files.createDirectories(rebuilt.dataDir().resolve("repairs")).resolve("HISTORY");
    Files.writeString(history, "1 " + Instant.now() + " rebuild finished earlier damage\n");
    rebuilt.flags("--auto-repair=true", "--repair-limit=1");
    assertThat(refusal(rebuilt)).contains("remove that file");
    Files.delete(history);
    startAndCompare(cluster);
  }

  private ClusterMember forceSurvivor(Cluster cluster) throws Exception {
    ClusterMember survivor = cluster.members().getFirst();
    RangeResponse before = readAll(survivor);
    cluster.members().forEach(ClusterMember::kill);
    survivor.flags("--force-new-cluster");
    survivor.start();
    assertContinues(survivor, before);
    expected = stateOf(survivor);
    // The option is still set.
    survivor.kill();
    survivor.start();
    assertThat(stateOf(survivor)).isEqualTo(expected);
    return survivor;
  }

  private void eachRestoreEndsOldRevisions(Cluster cluster, ClusterMember member) throws Exception {
    Path backup = backUp(member);
    for (int restores = 0; restores < 2; restores++) {
      RangeResponse before = readAll(member);
      cluster.members().forEach(ClusterMember::kill);
      member.wipe();

      restore(backup, member);
      member.flags("--force-new-cluster=false");
      member.start();

      assertContinues(member, before);
    }
  }

  /** Checks that the member has the former keys, and cancels a watcher of the former history. */
  private static void assertContinues(ClusterMember member, RangeResponse before) throws Exception {
    assertThat(readAll(member).getKvsList()).isEqualTo(before.getKvsList());
    String lostRevision = "--rev=" + (before.getHeader().getRevision() + 5);
    assertThat(new Etcdctl(member.endpoint()).run("", "watch", "key", lostRevision).output())
        .contains("compacted");
  }

  private void fill(ClusterMember member) throws Exception {
    SeenState.fill(member.client(), 50, false);
    expected = stateOf(member);
  }

  /** Starts the stopped members and compares all. Then writes more, for the next remedy to keep. */
  private void startAndCompare(Cluster cluster) throws Exception {
    cluster.start();
    for (ClusterMember member : cluster.members()) {
      assertThat(stateOf(member)).as("the state of %s", member).isEqualTo(expected);
    }
    cluster.awaitAgreement();
    expected = stateOf(cluster.members().getFirst());
  }

  private static List<String> stateOf(ClusterMember member) throws Exception {
    var _ = readAll(member); // A linearizable read waits until the member has caught up.
    return Eventually.find(
        "the state of " + member,
        Cluster.PATIENCE,
        () -> Optional.of(SeenState.of(member.client())));
  }

  private static RangeResponse readAll(ClusterMember member) throws Exception {
    return Eventually.find(
        "the keys of " + member, Cluster.PATIENCE, () -> Optional.of(member.client().getAll()));
  }

  private Path backUp(ClusterMember member) throws Exception {
    Path backup = folder.resolve("backup.db");
    new Etcdctl(member.endpoint()).ok("snapshot", "save", backup.toString());
    return backup;
  }

  private static void restore(Path backup, ClusterMember member, String... more) throws Exception {
    Stream<String> command = Stream.of("snapshot", "restore", backup.toString());
    member.restore(List.of(member), Stream.concat(command, Stream.of(more)).toList());
  }

  static void issueCertificates(Cluster cluster, Path folder) throws Exception {
    Path directory = folder.resolve("certs");
    List<String> command = new ArrayList<>(List.of("cert", "--dir=" + directory));
    for (ClusterMember member : cluster.members()) {
      // The links connect from 127.0.0.1.
      command.add(member.name() + "=" + member.host() + ",127.0.0.1");
      member.flags(
          "--peer-trusted-ca-file=" + directory.resolve("ca.crt"),
          "--peer-cert-file=" + directory.resolve(member.name() + ".crt"),
          "--peer-key-file=" + directory.resolve(member.name() + ".key"));
    }
    Cairnutl.run(command).ok();
  }

  private Path logOf(ClusterMember member) {
    return folder.resolve(member.name() + ".log-disk");
  }
}
