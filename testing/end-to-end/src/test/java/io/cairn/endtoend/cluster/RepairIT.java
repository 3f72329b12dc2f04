// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.cairn.apiprotos.etcdserverpb.Member;
import io.cairn.apiprotos.etcdserverpb.MemberListRequest;
import io.cairn.apiprotos.etcdserverpb.PutRequest;
import io.cairn.apiprotos.etcdserverpb.RangeRequest;
import io.cairn.apiprotos.mvccpb.KeyValue;
import io.cairn.conformancetests.Seeds;
import io.cairn.endtoend.Cairnutl;
import io.cairn.endtoend.Eventually;
import io.cairn.endtoend.ledger.History;
import io.cairn.endtoend.ledger.Ledger;
import io.cairn.endtoend.ledger.LedgerClients;
import io.cairn.endtoend.ledger.ResumingWatcher;
import io.cairn.endtoend.monitoring.MetricsPage;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The members of a cluster are damaged in turn, under writes and watches, and repair themselves
 * without a command.
 *
 * <p>The properties {@code cairn.repair.rounds}, {@code cairn.repair.megabytes} and {@code
 * cairn.repair.backend} make the run larger. {@code cairn.repair.damage} selects kinds of damage.
 */
@Tag("soak")
final class RepairIT {
  private static final List<String> BACKENDS = List.of("rocksdb", "lmdb", "sqlite");
  private static final int MEGABYTES = Integer.getInteger("cairn.repair.megabytes", 1);
  private static final int VALUE_BYTES = 16 << 10;
  private static final int CLIENTS = 2;

  /** The large run has the default timeouts, so that its durations are those of a real cluster. */
  private static final int ELECTION_MILLIS = MEGABYTES > 1 ? 1000 : 400;

  private static final ByteString MARKED_KEY = ByteString.copyFromUtf8("fill/0");

  private enum Damage {
    FLIPPED_BIT,
    DELETED_ENGINE,
    DAMAGED_LOG,
    OLDER_COPY,
    EMPTY_DIRECTORY,
    /** A copy taken before the member's ID last changed, if such a copy exists. */
    COPY_OF_FORMER_ID,
    /** Such a copy whose engine must be rebuilt, because CURRENT names a missing engine. */
    DAMAGED_COPY_OF_FORMER_ID;

    boolean keepsId() {
      return this == FLIPPED_BIT || this == DELETED_ENGINE;
    }
  }

  @TempDir Path folder;
  private ByteString markedValue = ByteString.EMPTY;

  @Test
  void membersRepairEveryKindOfDamageWithoutLosingAWrite() throws Exception {
    long seed = Long.getLong("cairn.seed", Seeds.baseOfThisRun());
    String backend =
        System.getProperty(
            "cairn.repair.backend", BACKENDS.get(Math.floorMod(seed, BACKENDS.size())));
    String selected = System.getProperty("cairn.repair.damage");
    List<Damage> kinds =
        selected == null
            ? List.of(Damage.values())
            : Stream.of(selected.split(",", -1)).map(Damage::valueOf).toList();
    int rounds = Integer.getInteger("cairn.repair.rounds", kinds.size());
    System.out.printf("repair: -Dcairn.seed=%d, %s, %d MB%n", seed, backend, MEGABYTES);
    Ledger ledger = new Ledger();
    Map<Damage, Long> longestMillis = new EnumMap<>(Damage.class);

    try (Cluster cluster = start(backend);
        ResumingWatcher watcher = new ResumingWatcher(cluster::clients, 0)) {
      fill(cluster, new Random(seed));
      try (LedgerClients _ =
          LedgerClients.startPaced(ledger, cluster::clients, CLIENTS, "c", seed)) {
        for (int round = 0; round < rounds; round++) {
          Damage damage = kinds.get(round % kinds.size());
          ClusterMember member =
              cluster.members().get((round % kinds.size() + round / kinds.size()) % 3);
          long millis = damageAndAwaitRepair(cluster, member, damage);
          System.out.printf("repair %d of %d: %s, %d ms%n", round + 1, rounds, damage, millis);
          longestMillis.merge(damage, millis, Math::max);
        }
      }

      History history = LedgerCheck.keeps(cluster, ledger);
      watcher.finish(history.latest(), Cluster.PATIENCE);
      assertThat(watcher.violations(history)).as("the events of a watcher").isEmpty();
      assertThat(ledger.acknowledged()).isGreaterThan(rounds);
      System.out.printf(
          "repair: %d rounds, longest %d ms, by kind %s; %s%n",
          rounds, Collections.max(longestMillis.values()), longestMillis, ledger.summary());

      nothingIsRemovedWithoutACertificateOrAMajority(cluster);
    }
  }

  /** This check reuses the repaired cluster, because starting another one takes seconds. */
  private void nothingIsRemovedWithoutACertificateOrAMajority(Cluster cluster) throws Exception {
    ClusterMember sound = cluster.leader();
    ClusterMember emptied = cluster.without(sound).getFirst();
    ClusterMember damaged = cluster.without(sound).getLast();
    List<Member> before = cluster.memberList();

    emptied.kill();
    emptied.wipe();
    useCertificate(emptied, damaged.name());
    emptied.launch();
    emptied.awaitLogged("the caller has no peer certificate for the host of its peer URL");
    assertThat(cluster.memberList()).isEqualTo(before);

    emptied.kill();
    damaged.stop();
    Path segment = damageLog(damaged);
    byte[] content = Files.readAllBytes(segment);
    damaged.launch();
    useCertificate(emptied, emptied.name());
    emptied.launch();
    damaged.awaitLogged("an operator has to decide between restoring a backup and");
    emptied.awaitLogged("an operator has to decide between restoring a backup and");
    assertThat(
            sound
                .client()
                .cluster()
                .memberList(MemberListRequest.getDefaultInstance())
                .getMembersList())
        .isEqualTo(before);
    assertThat(Arrays.equals(Files.readAllBytes(segment), content))
        .as("the log is unchanged")
        .isTrue();
    assertThat(emptied.dataDir().resolve("member/FORMAT")).doesNotExist();
  }

  private Cluster start(String backend) throws Exception {
    Path certificates = folder.resolve("certs");
    Cluster cluster =
        Cluster.prepare(
            "repair",
            3,
            folder,
            "--auto-rejoin",
            "--repair-limit=0",
            "--backend=" + backend,
            "--election-timeout=" + ELECTION_MILLIS,
            "--heartbeat-interval=" + ELECTION_MILLIS / 10,
            "--peer-client-cert-auth",
            "--peer-trusted-ca-file=" + certificates.resolve("ca.crt"));
    try {
      List<String> command = new ArrayList<>(List.of("cert", "--dir", certificates.toString()));
      for (ClusterMember member : cluster.members()) {
        // The links connect from 127.0.0.1.
        command.add(member.name() + "=" + member.host() + ",127.0.0.1");
        useCertificate(member, member.name());
        member.flags("--audit-log=" + auditLog(member));
      }
      Cairnutl.run(command).ok();
      cluster.start();
      return cluster;
    } catch (Exception | AssertionError e) {
      cluster.close();
      throw e;
    }
  }

  private void useCertificate(ClusterMember member, String owner) {
    Path stem = folder.resolve("certs").resolve(owner);
    member.flags("--peer-cert-file=" + stem + ".crt", "--peer-key-file=" + stem + ".key");
  }

  /**
   * Writes random values. They are incompressible, so the test can find them in the engine's files.
   */
  private void fill(Cluster cluster, Random random) throws Exception {
    ClusterMember leader = cluster.leader();
    for (long i = 0; i < ((long) MEGABYTES << 20) / VALUE_BYTES; i++) {
      byte[] value = new byte[VALUE_BYTES];
      random.nextBytes(value);
      PutRequest put =
          PutRequest.newBuilder()
              .setKey(ByteString.copyFromUtf8("fill/" + i))
              .setValue(ByteString.copyFrom(value))
              .build();
      if (i == 0) {
        markedValue = put.getValue();
      }
      Eventually.find("a put", Cluster.PATIENCE, () -> Optional.of(leader.client().kv().put(put)));
    }
    cluster.awaitAgreement();
  }

  /**
   * Returns the milliseconds from the start of the damaged member until the cluster has fully
   * recovered.
   */
  private long damageAndAwaitRepair(Cluster cluster, ClusterMember member, Damage damage)
      throws Exception {
    long id =
        Eventually.find("the id of " + member, Cluster.PATIENCE, () -> Optional.of(member.id()));
    member.stop();
    inflict(cluster, member, damage);

    Files.deleteIfExists(auditLog(member));
    Instant started = Instant.now();
    member.launch();
    Eventually.holds(
        "the repair of %s after %s".formatted(member, damage),
        Cluster.PATIENCE,
        () -> {
          // A read detects the flipped bit if startup has not already done so.
          member.client().reconnect();
          RangeRequest read = RangeRequest.newBuilder().setKey(MARKED_KEY).build();
          List<KeyValue> found = member.client().kv(2_000).range(read).getKvsList();
          assertThat(found.size() == 1 && found.getFirst().getValue().equals(markedValue))
              .as("%s returns the value that was written", member)
              .isTrue();
          // A member whose log is complete refills a deleted engine without a repair.
          return (damage == Damage.DELETED_ENGINE || hasRepairedSince(member, started))
              && isWhole(cluster);
        });
    long millis = Duration.between(started, Instant.now()).toMillis();

    assertThat(member.id() == id)
        .as("%s keeps its id after %s", member, damage)
        .isEqualTo(damage.keepsId());
    if (!damage.keepsId()) {
      assertRejoinIsReported(member);
    }
    return millis;
  }

  private void assertRejoinIsReported(ClusterMember member) throws Exception {
    MetricsPage metrics = MetricsPage.at(URI.create(member.endpoint()));
    assertThat(metrics.sum("cairn_repairs_last_day", "kind=\"rejoin\"")).isPositive();
    assertThat(metrics.values())
        .containsEntry("cairn_repair_in_progress{kind=\"rejoin\"}", 0.0)
        .containsEntry("cairn_repairs_total", Double.valueOf(lastRepair(member)[0]));
    String finished = ".*\"call\":\"Repair\",\"action\":\"rejoin\".*\"result\":\"finished\".*";
    Eventually.holds(
        "the rejoin in the audit log of " + member,
        Cluster.PATIENCE,
        () ->
            Files.readAllLines(auditLog(member)).stream().anyMatch(line -> line.matches(finished)));
  }

  private Path auditLog(ClusterMember member) {
    return folder.resolve(member.name() + ".audit");
  }

  private void inflict(Cluster cluster, ClusterMember member, Damage damage) throws Exception {
    Path former = folder.resolve(member.name() + "-former");
    switch (damage) {
      case FLIPPED_BIT -> flipBitOfMarkedValue(member);
      case DELETED_ENGINE -> {
        for (Path engine : list(member.dataDir().resolve("member"), "engine-[0-9]+")) {
          ClusterMember.deleteTree(engine);
        }
      }
      case DAMAGED_LOG -> {
        ClusterMember.deleteTree(former);
        member.copyData(former);
        var _ = damageLog(member);
      }
      case EMPTY_DIRECTORY -> member.wipe();
      case DAMAGED_COPY_OF_FORMER_ID -> {
        inflict(cluster, member, Damage.COPY_OF_FORMER_ID);
        Files.writeString(member.dataDir().resolve("member/CURRENT"), "engine-999\n");
      }
      case OLDER_COPY, COPY_OF_FORMER_ID -> {
        Path copy = former;
        if (damage == Damage.OLDER_COPY || !Files.exists(former)) {
          copy = folder.resolve("copy");
          member.copyData(copy);
          ClusterMember.deleteTree(former);
          member.copyData(former);
          member.start();
          cluster.awaitAgreement();
          member.stop();
        }
        member.wipe();
        Files.move(copy, member.dataDir());
      }
    }
  }

  private void flipBitOfMarkedValue(ClusterMember member) throws IOException {
    // The engine may split the value over pages, so the marker is short.
    String marker = markedValue.substring(6_000, 6_012).toString(StandardCharsets.ISO_8859_1);
    int flipped = 0;
    for (Path engine : list(member.dataDir().resolve("member"), "engine-[0-9]+")) {
      List<Path> files;
      try (Stream<Path> tree = Files.walk(engine)) {
        files = tree.filter(Files::isRegularFile).toList();
      }
      for (Path file : files) {
        String content = Files.readString(file, StandardCharsets.ISO_8859_1);
        for (int at = content.indexOf(marker); at >= 0; at = content.indexOf(marker, at + 1)) {
          flipBit(file, at);
          flipped++;
        }
      }
    }
    assertThat(flipped).as("copies of the value in the engine of %s", member).isPositive();
  }

  /** Flips a bit in the first batch of the oldest segment, and returns that segment. */
  static Path damageLog(ClusterMember member) throws IOException {
    Path segment = list(member.dataDir().resolve("member/wal"), ".*\\.wal").getFirst();
    flipBit(segment, 1_080);
    return segment;
  }

  private static void flipBit(Path path, long offset) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      file.seek(offset);
      int original = file.read();
      file.seek(offset);
      file.write(original ^ 1);
    }
  }

  private static List<Path> list(Path directory, String pattern) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(file -> file.getFileName().toString().matches(pattern)).sorted().toList();
    }
  }

  /** A line of the history has the number, the time, the kind and the state of a repair. */
  private static String[] lastRepair(ClusterMember member) throws IOException {
    return Files.readAllLines(member.dataDir().resolve("repairs/HISTORY")).getLast().split(" ", -1);
  }

  private static boolean hasRepairedSince(ClusterMember member, Instant since) throws IOException {
    String[] last = lastRepair(member);
    return Instant.parse(last[1]).isAfter(since) && last[3].equals("finished");
  }

  private static boolean isWhole(Cluster cluster) throws Exception {
    List<Member> members = cluster.memberList();
    return members.size() == 3 && members.stream().noneMatch(Member::getIsLearner);
  }
}
