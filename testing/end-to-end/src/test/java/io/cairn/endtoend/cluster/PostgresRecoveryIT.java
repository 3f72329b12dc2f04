// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.cluster;

import static io.cairn.endtoend.cluster.PostgresClusterIT.awaitFailure;
import static io.cairn.endtoend.cluster.PostgresClusterIT.refusal;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.cairn.apiprotos.etcdserverpb.Member;
import io.cairn.apiprotos.etcdserverpb.MemberListRequest;
import io.cairn.apiprotos.etcdserverpb.MemberRemoveRequest;
import io.cairn.apiprotos.etcdserverpb.RangeRequest;
import io.cairn.apiprotos.etcdserverpb.RangeResponse;
import io.cairn.consensuspostgres.jdbc.PostgresServer;
import io.cairn.endtoend.Concurrent;
import io.cairn.endtoend.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** Follows each remedy for lost or damaged data over PostgreSQL, with members on RocksDB. */
@Concurrent
final class PostgresRecoveryIT {
  private static final String FORCE = "--force-new-cluster";
  private static final String ACCEPT = "--accept-data-loss";
  private static final String EXISTING = "--initial-cluster-state=existing";
  private static final String NEW_SCHEMA = "--postgres-schema=kept";

  private PostgresServer database;
  private Cluster cluster;
  private ClusterMember first;
  private ClusterMember second;
  private int keys;

  @BeforeEach
  void startOneOfTwoMembers(@TempDir Path folder, TestInfo test) throws Exception {
    database = PostgresServer.start();
    cluster =
        Cluster.prepare(
            "postgres-" + test.getTestMethod().orElseThrow().getName(),
            2,
            folder,
            PostgresClusterIT.flags(database, database.address()));
    first = cluster.members().getFirst();
    second = cluster.members().getLast();
    first.start();
  }

  @AfterEach
  void stop() throws IOException {
    try (var _ = database) {
      cluster.close();
    }
  }

  @Test
  void memberThatSeesALossKeepsEveryWrite() throws Exception {
    var _ = write();
    database.execute("CREATE TABLE public.earlier AS SELECT last_index FROM cairn.head");
    RangeResponse all = write();

    database.execute("UPDATE cairn.head SET last_index = (TABLE public.earlier)");

    assertThat(awaitFailure(first)).contains("has lost commits", FORCE, EXISTING);
    second.flags(NEW_SCHEMA, FORCE);
    assertThat(refusal(second)).contains("--data-dir");
    second.flags(FORCE + "=false", EXISTING);
    assertThat(refusal(second)).contains("no such store");
    assertSeeds(first, NEW_SCHEMA, all, all);
    first.kill();
    second.start();
    assertThat(read(second).getKvsList()).isEqualTo(all.getKvsList());

    long revision = read(second).getHeader().getRevision();
    first.start();
    assertThat(read(first).getHeader().getRevision())
        .as("the revision after a second start with the option")
        .isEqualTo(revision);
  }

  @Test
  @Tag("soak")
  void killedMemberNoticesALossAndSeedsOnlyIfTheLossIsAccepted() throws Exception {
    RangeResponse inEngine = write();
    first.stop();
    first.start();
    RangeResponse inDatabase = write();
    try (PostgresServer standby = database.startStandby(false)) {
      standby.crash();
      RangeResponse all = write();
      // The revision is recorded just after the response, so one more entry must follow.
      first.client().grant(60);
      first.kill();
      database.crash();
      standby.restart();
      standby.promote();
      for (ClusterMember member : cluster.members()) {
        member.flags(PostgresClusterIT.flags(standby, standby.address()));
      }

      assertThat(refusal(first)).contains("has lost commits");
      first.flags(FORCE, NEW_SCHEMA);
      assertThat(refusal(first))
          .contains(
              "revision " + inEngine.getHeader().getRevision(),
              "revision " + all.getHeader().getRevision(),
              ACCEPT);

      second.start();
      second.stop();
      assertSeeds(second, NEW_SCHEMA, inDatabase, all);

      first.flags(ACCEPT);
      assertThat(refusal(first)).contains("never overwrites");
      assertSeeds(first, "--postgres-schema=accepted", inEngine, all);
    }
  }

  @Test
  @Tag("soak")
  void seedWithUnknownProgressNeedsAnAcceptedLoss() throws Exception {
    RangeResponse all = write();
    first.stop();
    Files.delete(first.dataDir().resolve("member/SEEN"));

    first.flags(FORCE, NEW_SCHEMA);

    assertThat(refusal(first)).contains("unknown", ACCEPT);
    first.flags(ACCEPT);
    assertSeeds(first, NEW_SCHEMA, all, all);
  }

  @Test
  @Tag("soak")
  void removedMemberKeepsTheLastCopy() throws Exception {
    second.start();
    RangeResponse all = write();
    long removed = remove(second);
    second.start();
    assertThat(second.id()).isNotEqualTo(removed);
    var _ = remove(second);
    first.kill();

    database.execute("DROP SCHEMA cairn CASCADE");

    second.launch();
    second.awaitLogged(FORCE);
    second.kill();
    assertSeeds(second, "--postgres-schema=cairn", all, all);
  }

  @Test
  @Tag("soak")
  void damagedDirectoryAndDamagedLogAreEachReplacedFromTheOther() throws Exception {
    RangeResponse all = write();
    first.kill();
    Files.writeString(first.dataDir().resolve("member/EPOCH"), "noise");
    assertThat(refusal(first)).contains("new data directory");
    first.wipe();
    first.start();
    assertThat(read(first).getKvsList()).isEqualTo(all.getKvsList());

    database.execute("UPDATE cairn.log SET data = data || 'x' WHERE first_index = 1");

    assertThat(refusal(second)).contains("is damaged", FORCE);
    first.stop();
    assertSeeds(first, NEW_SCHEMA, all, all);
  }

  @Test
  @Tag("soak")
  void memberWithoutDurableStorageNoticesALossAndCannotSeed() throws Exception {
    second.flags("--backend=memory");
    second.start();
    first.kill();
    second.kill();

    database.execute("UPDATE cairn.head SET last_index = 1");

    assertThat(refusal(second)).contains("has lost commits");
    second.flags(FORCE, ACCEPT, NEW_SCHEMA);
    assertThat(refusal(second)).contains("has kept no writes");
  }

  @Test
  @Tag("soak")
  void distrustedSnapshotIsLoadedOnlyIfTheLossIsAccepted() throws Exception {
    RangeResponse all = write();
    replaceLogWithSnapshot(database);
    first.kill();
    database.execute("SELECT cairn.distrust_snapshot()");

    second.launch();
    second.awaitLogged(ACCEPT);
    second.kill();
    second.flags(ACCEPT);
    second.start();

    assertThat(read(second).getKvsList()).isEqualTo(all.getKvsList());
  }

  @Test
  @Tag("soak")
  void addedLearnerKeepsItsId() throws Exception {
    cluster.forget(List.of(second));
    ClusterMember learner = cluster.add(true);
    List<Long> ids =
        first
            .client()
            .cluster()
            .memberList(MemberListRequest.getDefaultInstance())
            .getMembersList()
            .stream()
            .map(Member::getID)
            .toList();

    learner.start();
    cluster.promote(learner);

    assertThat(ids).containsExactlyInAnyOrder(first.id(), learner.id());
  }

  /** Makes the leader store a snapshot and drop the log before it. */
  static void replaceLogWithSnapshot(PostgresServer database) throws Exception {
    database.execute("SELECT cairn.rotate()");
    Eventually.holds(
        "the log is trimmed",
        Cluster.PATIENCE,
        () -> !database.query("SELECT start_index FROM cairn.head").equals("0"));
  }

  /**
   * Forces a new cluster, which must have the keys of {@code kept} and no revision of {@code all}.
   */
  private static void assertSeeds(
      ClusterMember member, String schema, RangeResponse kept, RangeResponse all) throws Exception {
    member.flags(FORCE, schema);
    member.start();

    RangeResponse found = read(member);
    assertThat(found.getKvsList()).isNotEmpty().isEqualTo(kept.getKvsList());
    assertThat(found.getHeader().getClusterId()).isNotEqualTo(all.getHeader().getClusterId());
    RangeRequest resumed = everything().setRevision(all.getHeader().getRevision() + 1).build();
    assertThatThrownBy(() -> member.client().kv().range(resumed)).hasMessageContaining("compacted");
    assertThat(
            member
                .client()
                .cluster()
                .memberList(MemberListRequest.getDefaultInstance())
                .getMembersList())
        .extracting(Member::getName)
        .containsExactly(member.name());
  }

  private long remove(ClusterMember member) throws Exception {
    long id = member.id();
    var _ =
        first.client().cluster().memberRemove(MemberRemoveRequest.newBuilder().setID(id).build());
    var _ = member.process().awaitEnd(Cluster.PATIENCE.toSeconds());
    return id;
  }

  /** Puts ten new keys, and returns all keys. */
  private RangeResponse write() {
    for (int i = 0; i < 10; i++) {
      ByteString key = ByteString.copyFromUtf8("k" + keys++);
      first.client().put(key, key);
    }
    return read(first);
  }

  private static RangeResponse read(ClusterMember member) {
    return member.client().kv().range(everything().build());
  }

  private static RangeRequest.Builder everything() {
    return RangeRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8("k"))
        .setRangeEnd(ByteString.copyFromUtf8("l"));
  }
}
