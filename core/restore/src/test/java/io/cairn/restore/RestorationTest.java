// SPDX-License-Identifier: Apache-2.0
package io.cairn.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.backendmemory.MemoryBackend;
import io.cairn.kernel.backup.BackupException;
import io.cairn.kernel.cluster.AlarmRegistry;
import io.cairn.kernel.cluster.MemberChange;
import io.cairn.kernel.cluster.MemberIds;
import io.cairn.kernel.cluster.MemberRegistry;
import io.cairn.kernel.cluster.Membership;
import io.cairn.kernel.command.FeatureLevel;
import io.cairn.kernel.lease.LeaseRecord;
import io.cairn.kernel.lease.LeaseRegistry;
import io.cairn.kernel.records.RecordFormat;
import io.cairn.kernel.records.RevisionKey;
import io.cairn.kernel.snapshot.BulkLoader;
import io.cairn.kernel.state.StoredNumbers;
import io.cairn.kernel.state.Tables;
import io.cairn.spi.auth.AccessTable;
import io.cairn.spi.auth.RoleRecord;
import io.cairn.spi.auth.UserRecord;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageOptions;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Alarm;
import io.cairn.spi.store.AuthRequest.Permission;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class RestorationTest {
  private static final List<ConfigurationChange> FOUNDERS =
      List.of(
          MemberChange.ofInitialMember(17, "m1", List.of("http://one:2380")).encode(),
          MemberChange.ofInitialMember(4, "m2", List.of("http://two:2380")).encode());
  private static final BulkLoader.Progress SILENT = (rows, bytes) -> {};

  @AutoClose
  private final StorageEngine engine =
      new MemoryBackend().open(new StorageOptions(Path.of("."), Tables.ALL, 1 << 20, Path.of(".")));

  @Test
  void historyLeasesAndAlarmsAreKept() throws IOException {
    EtcdBuckets etcd =
        new EtcdBuckets()
            .put("a", 2, 2, 1, 0)
            .put("b", 3, 3, 1, 0x77)
            .tombstone("a", 4)
            .put("b", 5, 3, 2, 0x77)
            .lease(0x77, 600, 42)
            .alarm(99, 2);

    Restoration.Content content = restore(etcd, 0);

    assertThat(history()).isEqualTo(etcd.bucket("key"));
    assertThat(numbers()).isEqualTo(new StoredNumbers(2, 1, 5, -1, -1));
    assertThat(leases()).containsExactly(new LeaseRegistry.Lease(0x77, 600, 42, 1));
    try (StorageView view = engine.view()) {
      assertThat(AlarmRegistry.read(view)).containsExactly(new Alarm(99, Alarm.Kind.CORRUPT));
    }
    assertThat(content.revision()).isEqualTo(5);
  }

  @Test
  void membersAreTheFounders() throws IOException {
    EtcdBuckets etcd = new EtcdBuckets();
    etcd.bucket("members").put(Bytes.utf8("8e9e05c52164694d"), Bytes.utf8("{}"));
    etcd.bucket("members_removed").put(Bytes.utf8("11"), Bytes.utf8("removed"));

    restore(etcd, 0);

    try (StorageView view = engine.view()) {
      Membership membership = MemberRegistry.read(view);
      assertThat(membership.members())
          .containsExactly(
              new Member(4, "m2", List.of("http://two:2380"), List.of(), false),
              new Member(17, "m1", List.of("http://one:2380"), List.of(), false));
      assertThat(membership.removed()).isEmpty();
    }
    assertThat(numbers().revision()).as("of an empty store").isEqualTo(1);
  }

  /** A compaction may have been in progress, and may have removed the newest record. */
  @Test
  void unfinishedCompactionIsRestored() throws IOException {
    EtcdBuckets etcd =
        new EtcdBuckets()
            .put("a", 2, 2, 1, 0)
            .meta("finishedCompactRev", RevisionKey.firstOf(3))
            .meta("scheduledCompactRev", RevisionKey.firstOf(7));

    restore(etcd, 0);

    assertThat(numbers()).isEqualTo(new StoredNumbers(2, 1, 7, 7, 3));
  }

  @Test
  void bumpDemandsARaiseAndIsItsFloor() throws IOException {
    var _ = restore(new EtcdBuckets().put("a", 2, 2, 1, 0), 1000);

    assertThat(numbers()).isEqualTo(new StoredNumbers(2, 1, 1000, 1000, -1));
    MemberRegistry registry = new MemberRegistry();
    try (StorageView view = engine.view()) {
      registry.load(view);
    }
    assertThat(registry.awaitsRaise()).isTrue();
  }

  @Test
  void exactRaiseCompactsAndDemandsNoOther() throws IOException {
    Backup backup = new EtcdBuckets().put("a", 2, 2, 1, 0).backup();

    var _ = new Restoration(backup, FOUNDERS, 0).raisingBy(1000).fill(engine, SILENT);

    assertThat(numbers()).isEqualTo(new StoredNumbers(2, 1, 1002, 1002, -1));
    MemberRegistry registry = new MemberRegistry();
    try (StorageView view = engine.view()) {
      registry.load(view);
    }
    assertThat(registry.awaitsRaise()).isFalse();
  }

  @Test
  void revisionCannotBeRaisedBeyondTheLast() {
    assertThatThrownBy(() -> restore(new EtcdBuckets().put("a", 2, 2, 1, 0), Long.MAX_VALUE))
        .isInstanceOf(BackupException.class)
        .hasMessageContaining("--bump-revision");
  }

  /** etcdutl leaves a record without content where it has raised the revision. */
  @Test
  void markOfAnEarlierRestoreCountsAsRevisionOnly() throws IOException {
    EtcdBuckets etcd =
        new EtcdBuckets()
            .put("a", 2, 2, 1, 0)
            .record(RevisionKey.encode(1002, 0, false), Bytes.EMPTY);

    restore(etcd, 0);

    assertThat(history()).containsOnlyKeys(RevisionKey.encode(2, 0, false));
    assertThat(numbers().revision()).isEqualTo(1002);
  }

  @Test
  void engineHasTheChecksumAndDigestOfTheContent() throws IOException {
    Backup backup = new EtcdBuckets().put("a", 2, 2, 1, 0).lease(5, 60, 0).backup();
    Restoration restoration = new Restoration(backup, FOUNDERS, 0);

    Restoration.Content written = restoration.fill(engine, SILENT);

    assertThat(Restoration.checksum(engine, SILENT)).isEqualTo(written.checksum());

    assertThat(Restoration.digest(engine, SILENT)).isEqualTo(written.digest());
  }

  @Test
  void otherContentHasAnotherDigest() throws IOException {
    EtcdBuckets etcd = new EtcdBuckets().put("a", 2, 2, 1, 0);
    Restoration.Content first = restore(etcd, 0);

    assertThat(restore(etcd, 0)).isEqualTo(first);
    for (Restoration.Content other : List.of(restore(etcd, 1), restore(etcd.lease(5, 60, 0), 0))) {
      assertThat(other.digest()).isNotEqualTo(first.digest());
      assertThat(other.checksum()).isNotEqualTo(first.checksum());
    }
  }

  @Test
  void invalidContentIsRefused() {
    EtcdBuckets twice =
        new EtcdBuckets().put("a", 2, 2, 1, 0).record(RevisionKey.encode(2, 0, true), key("a"));

    refuses(new EtcdBuckets().put("a", 0, 0, 1, 0), "it is out of order");
    refuses(twice, "it is out of order");
    refuses(new EtcdBuckets().record(Bytes.utf8("x"), key("a")), "its key is not a revision");
    refuses(
        new EtcdBuckets().record(RevisionKey.encode(2, 0, false), Bytes.utf8("\u0007")),
        "its content is not a key-value");
    refuses(new EtcdBuckets().put("a", 3, 4, 1, 0), "are inconsistent");
    refuses(new EtcdBuckets().put("", 3, 3, 1, 0), "are inconsistent");
    refuses(new EtcdBuckets().put("a", 3, 3, 0, 0), "are inconsistent");
    refuses(new EtcdBuckets().lease(5, 0, 0), "the lease");
    refuses(new EtcdBuckets().lease(5, 10, 11), "the lease");
  }

  @Test
  void otherFilesAreRefused() {
    EtcdBuckets other = new EtcdBuckets();
    other.all.clear();
    other.bucket("things");

    assertThatThrownBy(other::backup)
        .isInstanceOf(BackupException.class)
        .hasMessageContainingAll("'key'", "[things]");
  }

  @Test
  void usersAndRolesAreRestoredWithTheLevelThatKnowsThem() throws IOException {
    UserRecord root = new UserRecord("root", Bytes.utf8("$2a$10$x"), List.of("r", "root"), false);
    RoleRecord role =
        new RoleRecord(
            "r", List.of(new Permission(Permission.Kind.WRITE, KeyRange.prefix(Bytes.utf8("a")))));
    EtcdBuckets etcd = new EtcdBuckets();
    etcd.bucket("auth").put(Bytes.utf8("authEnabled"), Bytes.of(new byte[] {1}));
    etcd.bucket("auth").put(Bytes.utf8("authRevision"), EtcdBuckets.number(7));
    etcd.bucket("authUsers").put(Bytes.utf8("root"), root.encode());
    etcd.bucket("authRoles").put(Bytes.utf8("r"), role.encode());

    restore(etcd, 0);

    assertThat(rows(Tables.AUTH))
        .containsExactlyInAnyOrderEntriesOf(
            Map.of(
                AccessTable.ENABLED,
                Bytes.of(new byte[] {1}),
                AccessTable.REVISION,
                EtcdBuckets.number(7),
                AccessTable.userKey("root"),
                root.encode(),
                AccessTable.roleKey("r"),
                role.encode()));
    try (StorageView view = engine.view()) {
      assertThat(MemberRegistry.read(view).level()).isEqualTo(FeatureLevel.ACCESS_CONTROL);
    }
  }

  @Test
  void backupWithoutUsersLeavesTheClusterOpenToOlderMembers() throws IOException {
    EtcdBuckets etcd = new EtcdBuckets().put("a", 2, 2, 1, 0);
    etcd.bucket("auth").put(Bytes.utf8("authEnabled"), Bytes.of(new byte[] {0}));
    etcd.bucket("auth").put(Bytes.utf8("authRevision"), EtcdBuckets.number(1));

    restore(etcd, 0);

    assertThat(rows(Tables.AUTH)).isEmpty();
    try (StorageView view = engine.view()) {
      assertThat(MemberRegistry.read(view).level()).isEqualTo(FeatureLevel.OLDEST);
    }
  }

  @Test
  void damagedUserIsNamed() {
    EtcdBuckets etcd = new EtcdBuckets();
    etcd.bucket("authUsers").put(Bytes.utf8("ann"), Bytes.utf8("nonsense"));

    refuses(etcd, "'ann' of bucket 'authUsers'");
  }

  @Test
  void unknownBucketsAreReported() throws IOException {
    EtcdBuckets etcd = new EtcdBuckets();
    etcd.bucket("later");

    assertThat(etcd.backup().unknownBuckets()).containsExactly("later");
  }

  private static void refuses(EtcdBuckets etcd, String why) {
    assertThatThrownBy(() -> check(etcd, 0))
        .isInstanceOf(BackupException.class)
        .hasMessageContaining("the backup is damaged: ")
        .hasMessageContaining(why);
  }

  private static Bytes key(String key) {
    return Bytes.utf8("\n" + (char) key.length() + key);
  }

  @Test
  void restoreWithoutKeysIsRecognizedByItsClusterId() throws IOException {
    Bytes digest = restore(new EtcdBuckets(), 0).digest();
    List<Long> founders = FOUNDERS.stream().map(ConfigurationChange::member).toList();

    assertThat(Seed.isRestored(engine, MemberIds.ofRestoredCluster(founders, digest))).isTrue();
    assertThat(Seed.isRestored(engine, MemberIds.ofCluster(founders))).isFalse();
  }

  private static Restoration.Content check(EtcdBuckets etcd, long bump) throws IOException {
    return new Restoration(etcd.backup(), FOUNDERS, bump)
        .fill(new BulkLoader.Target(_ -> {}, () -> {}), SILENT);
  }

  private Restoration.Content restore(EtcdBuckets etcd, long bump) throws IOException {
    return new Restoration(etcd.backup(), FOUNDERS, bump).fill(engine, SILENT);
  }

  private StoredNumbers numbers() {
    try (StorageView view = engine.view()) {
      return StoredNumbers.of(view);
    }
  }

  private List<LeaseRegistry.Lease> leases() {
    List<LeaseRegistry.Lease> leases = new ArrayList<>();
    rows(Tables.LEASES).forEach((key, value) -> leases.add(LeaseRecord.decode(key, value)));
    return leases;
  }

  private Map<Bytes, Bytes> history() {
    RecordFormat format = new RecordFormat(Tables.REVISIONS);
    Map<Bytes, Bytes> rows = rows(Tables.REVISIONS);
    rows.replaceAll(format::open);
    return rows;
  }

  private Map<Bytes, Bytes> rows(Table table) {
    Map<Bytes, Bytes> rows = new LinkedHashMap<>();
    try (StorageView view = engine.view();
        Cursor cursor = view.scan(table, Bytes.EMPTY, Bytes.EMPTY)) {
      while (cursor.next()) {
        rows.put(cursor.key(), cursor.value());
      }
    }
    return rows;
  }
}
