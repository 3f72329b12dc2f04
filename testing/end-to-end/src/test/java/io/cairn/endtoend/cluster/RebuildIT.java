// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.cairn.apiprotos.etcdserverpb.DefragmentRequest;
import io.cairn.apiprotos.etcdserverpb.HashKVRequest;
import io.cairn.apiprotos.etcdserverpb.RangeRequest;
import io.cairn.consensuspostgres.jdbc.PostgresServer;
import io.cairn.endtoend.Eventually;
import io.cairn.endtoend.Http;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Members rebuild a damaged or diverged storage engine without a restart or a new member ID. */
@Timeout(600)
final class RebuildIT {
  private static final List<String> BACKENDS = List.of("rocksdb", "lmdb", "sqlite");
  private static final ByteString KEY = ByteString.copyFromUtf8("victim");

  /** An incompressible value, so that the test can find it in the engine's files. */
  private static final ByteString VALUE = noise(64);

  /** The distance in bytes from a record's checksum to its value. */
  private static final int HEAD_BYTES = 20;

  @TempDir Path scratch;

  @Test
  @Tag("soak")
  void everyBackendIsRebuiltUnlessAMajorityIsDamaged() throws Exception {
    try (Cluster cluster = Cluster.prepare("rebuild", 3, scratch, "--scrub-period=1s")) {
      List<ClusterMember> members = cluster.members();
      for (int i = 0; i < members.size(); i++) {
        ClusterMember member = members.get(i);
        member.flags("--backend=" + BACKENDS.get(i), "--audit-log=" + auditLog(member));
      }
      cluster.start();
      putValue(cluster);
      cluster.awaitAgreement();

      for (ClusterMember member : members) {
        long id = member.id();
        // This moves the value from RocksDB's memory to a file.
        var _ = member.client().maintenance().defragment(DefragmentRequest.getDefaultInstance());
        flipBit(member, 0, false);
        awaitRepairs(cluster, member, 1);
        assertThat(member.hasLogged("the scrub has found damage")).isTrue();
        assertThat(member.id()).isEqualTo(id);
        assertThat(member.dataDir().resolve("repairs/1/member/engine-1")).isNotEmptyDirectory();
        Eventually.holds(
            "the audit log has the repair",
            Cluster.PATIENCE,
            () ->
                Files.readString(auditLog(member))
                    .contains("\"call\":\"Repair\",\"action\":\"rebuild\""));
      }

      // The member detects this damage at startup.
      ClusterMember first = members.getFirst();
      first.kill();
      overwriteEngine(first);
      first.launch();
      awaitRepairs(cluster, first, 2);

      assertThat(Set.copyOf(cluster.hashes().values())).hasSize(1);

      twoDamagedMembersWait(members.get(1), members.get(2));
    }
  }

  private static void twoDamagedMembersWait(ClusterMember one, ClusterMember other)
      throws Exception {
    one.kill();
    other.kill();
    for (ClusterMember member : List.of(one, other)) {
      overwriteEngine(member);
      member.launch();
    }
    for (ClusterMember member : List.of(one, other)) {
      Eventually.holds(
          member + " asks for a decision",
          Cluster.PATIENCE,
          () -> member.hasLogged("nothing has been removed"));
      assertThat(member.dataDir().resolve("member/CURRENT")).hasContent("engine-2");
      assertThat(member.dataDir().resolve("member/engine-2")).isNotEmptyDirectory();
      assertThat(member.dataDir().resolve("member/engine-3")).doesNotExist();
      assertThat(Http.get(member.endpoint() + "/readyz").statusCode()).isEqualTo(503);
      assertThat(Http.get(member.endpoint() + "/livez").statusCode()).isEqualTo(200);
    }
  }

  @Test
  @Tag("soak")
  void leaderThatAMajorityContradictsIsRebuiltUntilItsLimit() throws Exception {
    try (Cluster cluster =
        Cluster.start(
            "rebuild-diverged",
            3,
            scratch,
            "--backend=lmdb",
            "--corrupt-check-time=1s",
            "--repair-limit=1")) {
      putValue(cluster);
      ClusterMember leader = cluster.leader();

      flipBit(leader, 0, true);
      awaitRepairs(cluster, leader, 1);
      assertThat(leader.hasLogged("data differs from the majority")).isTrue();

      flipBit(leader, 0, true);
      assertThat(leader.process().awaitEnd(Cluster.PATIENCE.toSeconds()).exitCode()).isNotZero();
      assertThat(leader.hasLogged("already had 1 within an hour, so it stops")).isTrue();

      operatorKeepsTheMarkedEngine(cluster, leader);
    }
  }

  private static void operatorKeepsTheMarkedEngine(Cluster cluster, ClusterMember member)
      throws Exception {
    Path mark = member.dataDir().resolve("member/engine-2.damaged");
    member.flags("--auto-repair=false");
    member.start();
    assertThat(member.hasLogged("automatic repair is disabled")).isTrue();
    assertThat(mark).exists();
    cluster.members().forEach(ClusterMember::kill);

    member.flags("--force-new-cluster", "--accept-data-loss");
    member.start();
    assertThat(mark).doesNotExist();
    assertThat(member.dataDir().resolve("member/CURRENT")).hasContent("engine-2");
  }

  @Test
  @Tag("soak")
  void noMemberIsRebuiltIfAllHashesDiffer() throws Exception {
    try (Cluster cluster =
        Cluster.start(
            "rebuild-undecided", 3, scratch, "--backend=lmdb", "--corrupt-check-time=1s")) {
      putValue(cluster);
      cluster.awaitAgreement();
      List<ClusterMember> members = cluster.members();
      for (int i = 1; i < members.size(); i++) {
        members.get(i).stop();
        flipBit(members.get(i), i, true);
      }
      members.get(1).launch();
      members.get(2).launch();

      // If the first comparison had triggered a rebuild, the rebuild would start before the third
      // comparison.
      Eventually.holds(
          "three comparisons ask for a decision",
          Cluster.PATIENCE,
          () ->
              members.stream()
                      .flatMap(member -> member.process().logLines().stream())
                      .filter(line -> line.contains("no majority agrees, so no member serves keys"))
                      .count()
                  >= 3);
      // The alarm blocks writes, so the hashes are read directly.
      HashKVRequest newest = HashKVRequest.getDefaultInstance();
      assertThat(members)
          .extracting(member -> member.client().maintenance().hashKV(newest).getHash())
          .doesNotHaveDuplicates();
      for (ClusterMember member : members) {
        assertThat(member.dataDir().resolve("member/CURRENT")).hasContent("engine-1");
        assertThat(member.dataDir().resolve("repairs")).doesNotExist();
      }

      operatorKeepsOneMember(cluster, members.getFirst());
    }
  }

  private static void operatorKeepsOneMember(Cluster cluster, ClusterMember kept) throws Exception {
    RangeRequest victim = RangeRequest.newBuilder().setKey(KEY).build();
    assertThatThrownBy(() -> kept.client().kv().range(victim)).hasMessageContaining("corrupt");

    cluster.members().forEach(ClusterMember::kill);
    kept.flags("--force-new-cluster");
    kept.start();
    var wanted = kept.client().kv().range(victim).getKvsList();
    cluster.forget(cluster.without(kept));
    ClusterMember added = cluster.add(false);
    added.start();

    cluster.awaitAgreement();
    assertThat(added.client().kv().range(victim).getKvsList()).isEqualTo(wanted);
  }

  @Test
  void memberWithASharedLogIsRebuiltFromTheDatabase() throws Exception {
    try (PostgresServer database = PostgresServer.start();
        Cluster cluster =
            Cluster.prepare(
                "rebuild-postgres",
                1,
                scratch,
                PostgresClusterIT.flags(database, database.address()))) {
      ClusterMember member = cluster.members().getFirst();
      member.flags("--backend=lmdb", "--scrub-period=1s");
      member.start();
      putValue(cluster);
      long id = member.id();

      flipBit(member, 0, false);

      awaitRepairs(cluster, member, 1);
      assertThat(member.id()).isEqualTo(id);
    }
  }

  @Test
  @Tag("soak")
  void snapshotOfADivergedLeaderIsReplacedBeforeTheRebuild() throws Exception {
    try (PostgresServer database = PostgresServer.start();
        Cluster cluster =
            Cluster.prepare(
                "rebuild-postgres-diverged",
                3,
                scratch,
                PostgresClusterIT.flags(database, database.address()))) {
      ClusterMember leader = cluster.members().getFirst();
      leader.flags("--backend=lmdb", "--corrupt-check-time=1s");
      leader.start();
      cluster.start();
      putValue(cluster);
      cluster.awaitAgreement();
      // A comparison finds nothing while the others are down, and they need no snapshot later.
      for (ClusterMember other : cluster.without(leader)) {
        other.stop();
      }
      flipBit(leader, 0, true);
      PostgresRecoveryIT.replaceLogWithSnapshot(database);

      for (ClusterMember other : cluster.without(leader)) {
        other.launch();
      }

      awaitRepairs(cluster, leader, 1);
      assertThat(Set.copyOf(cluster.hashes().values())).hasSize(1);
    }
  }

  private Path auditLog(ClusterMember member) {
    return scratch.resolve(member.name() + ".audit");
  }

  private static void putValue(Cluster cluster) throws Exception {
    cluster.leader().client().put(KEY, VALUE);
  }

  /** Waits until the member has finished {@code count} repairs and serves the right value. */
  private static void awaitRepairs(Cluster cluster, ClusterMember member, int count)
      throws Exception {
    Path history = member.dataDir().resolve("repairs/HISTORY");
    Eventually.holds(
        member + " is rebuilt",
        Cluster.PATIENCE,
        () ->
            Files.exists(history)
                && Files.readAllLines(history).stream()
                        .filter(line -> line.contains("rebuild finished"))
                        .count()
                    == count);
    var _ = cluster.write(Cluster.PATIENCE, List.of(member));
    var found = member.client().get(KEY);
    assertThat(found.getKvs(0).getValue()).isEqualTo(VALUE);
  }

  /**
   * Flips a bit in each copy of the value in the files of a member.
   *
   * @param bit the bit of the value's first byte
   * @param mendsChecksum whether the record stays valid, so that only a comparison can find the
   *     change
   */
  private static void flipBit(ClusterMember member, int bit, boolean mendsChecksum)
      throws Exception {
    String wanted = VALUE.toString(ISO_8859_1);
    Eventually.holds(
        "the value is in a file of " + member,
        Cluster.PATIENCE,
        () -> {
          boolean isChanged = false;
          for (Path path : engineFiles(member)) {
            try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
              String content = Files.readString(path, ISO_8859_1);
              for (int at = content.indexOf(wanted);
                  at >= 0;
                  at = content.indexOf(wanted, at + 1)) {
                int start = mendsChecksum ? at - HEAD_BYTES : at;
                ByteBuffer bytes =
                    ByteBuffer.wrap(content.substring(start, at + 1).getBytes(ISO_8859_1));
                bytes.array()[at - start] ^= (byte) (1 << bit);
                if (mendsChecksum) {
                  // A CRC is linear.
                  bytes.putInt(0, bytes.getInt(0) ^ checksum(1 << bit) ^ checksum(0));
                }
                file.seek(start);
                file.write(bytes.array());
                isChanged = true;
              }
            }
          }
          return isChanged;
        });
  }

  /** The CRC of a value that begins with {@code first} and continues with zeros. */
  private static int checksum(int first) {
    CRC32C crc = new CRC32C();
    crc.update(first);
    crc.update(new byte[VALUE.size() - 1]);
    return (int) crc.getValue();
  }

  private static void overwriteEngine(ClusterMember member) throws IOException {
    for (Path file : engineFiles(member)) {
      Files.write(file, noise(8192).toByteArray());
    }
  }

  private static List<Path> engineFiles(ClusterMember member) throws IOException {
    Path directory = member.dataDir().resolve("member");
    String current = Files.readString(directory.resolve("CURRENT")).strip();
    try (Stream<Path> files = Files.list(directory.resolve(current))) {
      return files.toList();
    }
  }

  private static ByteString noise(int length) {
    byte[] bytes = new byte[length];
    new SplittableRandom(length).nextBytes(bytes);
    return ByteString.copyFrom(bytes);
  }
}
