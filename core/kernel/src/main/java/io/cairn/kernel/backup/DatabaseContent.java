// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.backup;

import io.cairn.kernel.cluster.AlarmRegistry;
import io.cairn.kernel.cluster.MemberIds;
import io.cairn.kernel.cluster.MemberRegistry;
import io.cairn.kernel.cluster.Membership;
import io.cairn.kernel.lease.LeaseRecord;
import io.cairn.kernel.lease.LeaseRegistry.Lease;
import io.cairn.kernel.records.RecordFormat;
import io.cairn.kernel.records.RevisionKey;
import io.cairn.kernel.state.Tables;
import io.cairn.spi.auth.AccessTable;
import io.cairn.spi.auth.RoleRecord;
import io.cairn.spi.auth.UserRecord;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.store.Alarm;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Member;
import io.cairn.spi.store.WireCursor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The content of an etcd database, derived from a view of the engine.
 *
 * <p>A compaction may be running: the compact revision has been raised, and some records below it
 * still exist. etcd treats this state as a scheduled but unfinished compaction, and finishes the
 * compaction after a restore.
 */
public final class DatabaseContent {
  private static final RecordFormat RECORDS = new RecordFormat(Tables.REVISIONS);
  private static final Bytes REMOVED = Bytes.utf8("removed");

  /**
   * The etcd storage version to declare. This is the oldest version that has all the buckets
   * written here. An old version is safest, because etcd refuses a storage version that is newer
   * than its own.
   */
  private static final Bytes STORAGE_VERSION = Bytes.utf8("3.6.0");

  private final StorageView view;
  private final Membership membership;

  private DatabaseContent(StorageView view) {
    this.view = view;
    this.membership = MemberRegistry.read(view);
  }

  /** Returns all buckets, sorted by name. The small tables are read immediately. */
  public static List<BucketSource> of(StorageView view) {
    DatabaseContent content = new DatabaseContent(view);
    return List.of(
        few("alarm", content.alarms()),
        few("auth", content.auth()),
        few(
            "authRoles",
            content.named(AccessTable.Kind.ROLE, value -> RoleRecord.decode(value).name())),
        few(
            "authUsers",
            content.named(AccessTable.Kind.USER, value -> UserRecord.decode(value).name())),
        few("cluster", content.cluster()),
        new BucketSource(Bytes.utf8("key"), content::revisions),
        new BucketSource(Bytes.utf8("lease"), content::leases),
        few("members", content.members()),
        few("members_removed", content.removedMembers()),
        few("meta", content.meta()));
  }

  private static BucketSource few(String name, NavigableMap<Bytes, Bytes> entries) {
    return new BucketSource(Bytes.utf8(name), () -> new EntryList(entries));
  }

  /**
   * Returns the records up to the engine's stored revision. Any later records are excluded, because
   * they are only part of a log entry's changes.
   */
  private Cursor revisions() {
    long revision = number(Tables.REVISION, 1);
    return new ConvertedEntries(
        view.scan(Tables.REVISIONS, Bytes.EMPTY, RevisionKey.firstOf(revision + 1)), RECORDS::open);
  }

  private Cursor leases() {
    return new ConvertedEntries(
        view.scan(Tables.LEASES, Bytes.EMPTY, Bytes.EMPTY), DatabaseContent::lease);
  }

  private static Bytes lease(Bytes key, Bytes value) {
    Lease lease = LeaseRecord.decode(key, value);
    return message(lease.id(), lease.ttlSeconds(), lease.remainingSeconds());
  }

  private NavigableMap<Bytes, Bytes> alarms() {
    NavigableMap<Bytes, Bytes> entries = new TreeMap<>();
    for (Alarm alarm : AlarmRegistry.read(view)) {
      entries.put(message(alarm.memberId(), AlarmRegistry.code(alarm.kind())), Bytes.EMPTY);
    }
    return entries;
  }

  private NavigableMap<Bytes, Bytes> auth() {
    NavigableMap<Bytes, Bytes> entries = new TreeMap<>();
    entries.put(Bytes.utf8("authEnabled"), Bytes.of(new byte[] {0}));
    entries.put(Bytes.utf8("authRevision"), number(1));
    view.get(
        AccessTable.TABLE,
        List.of(AccessTable.ENABLED, AccessTable.REVISION),
        (position, value) ->
            entries.put(Bytes.utf8(position == 0 ? "authEnabled" : "authRevision"), value));
    return entries;
  }

  /** Reads either the users or the roles, keyed by name. The values are in etcd's format. */
  private NavigableMap<Bytes, Bytes> named(AccessTable.Kind kind, Function<Bytes, String> name) {
    NavigableMap<Bytes, Bytes> entries = new TreeMap<>();
    try (Cursor rows = view.scan(AccessTable.TABLE, Bytes.EMPTY, Bytes.EMPTY)) {
      while (rows.next()) {
        if (AccessTable.kindOf(rows.key()) == kind) {
          Bytes value = rows.value();
          entries.put(Bytes.utf8(name.apply(value)), value);
        }
      }
    }
    return entries;
  }

  /**
   * The cluster bucket. The cluster version is omitted, because it would prevent an older etcd from
   * starting. The restored members agree on a new cluster version anyway.
   */
  private NavigableMap<Bytes, Bytes> cluster() {
    NavigableMap<Bytes, Bytes> entries = new TreeMap<>();
    String target = membership.downgradeTarget();
    Json downgrade = new Json().text("target-version", target).flag("enabled", !target.isEmpty());
    entries.put(Bytes.utf8("downgrade"), downgrade.bytes());
    return entries;
  }

  private NavigableMap<Bytes, Bytes> members() {
    NavigableMap<Bytes, Bytes> entries = new TreeMap<>();
    for (Member member : membership.members()) {
      Json json = new Json().id("id", member.id()).texts("peerURLs", member.peerUrls());
      if (member.learner()) {
        json.flag("isLearner", true);
      }
      if (!member.name().isEmpty()) {
        json.text("name", member.name());
      }
      if (!member.clientUrls().isEmpty()) {
        json.texts("clientURLs", member.clientUrls());
      }
      entries.put(Bytes.utf8(MemberIds.text(member.id())), json.bytes());
    }
    return entries;
  }

  private NavigableMap<Bytes, Bytes> removedMembers() {
    NavigableMap<Bytes, Bytes> entries = new TreeMap<>();
    membership.removed().forEach(id -> entries.put(Bytes.utf8(MemberIds.text(id)), REMOVED));
    return entries;
  }

  private NavigableMap<Bytes, Bytes> meta() {
    NavigableMap<Bytes, Bytes> entries = new TreeMap<>();
    entries.put(Bytes.utf8("consistent_index"), number(number(Tables.APPLIED_INDEX, 0)));
    entries.put(Bytes.utf8("term"), number(number(Tables.APPLIED_TERM, 0)));
    entries.put(Bytes.utf8("storageVersion"), STORAGE_VERSION);
    Json state = new Json().ids("voters", membership.configuration().voters());
    if (!membership.learners().isEmpty()) {
      state.ids("learners", membership.configuration().learners());
    }
    entries.put(Bytes.utf8("confState"), state.flag("auto_leave", false).bytes());
    long scheduled = number(Tables.COMPACTION_FLOOR, -1);
    long finished = number(Tables.COMPACTED, -1);
    if (scheduled >= 0) {
      entries.put(Bytes.utf8("scheduledCompactRev"), RevisionKey.firstOf(scheduled));
    }
    if (finished >= 0) {
      entries.put(Bytes.utf8("finishedCompactRev"), RevisionKey.firstOf(finished));
    }
    return entries;
  }

  private long number(Bytes key, long absent) {
    List<Bytes> found = new ArrayList<>(1);
    view.get(Tables.META, List.of(key), (position, value) -> found.add(value));
    return found.isEmpty() ? absent : found.getFirst().asByteBuffer().getLong();
  }

  private static Bytes number(long value) {
    return Bytes.of(ByteBuffer.allocate(Long.BYTES).putLong(value).array());
  }

  /**
   * Encodes the arguments as a protobuf message with varint fields numbered from 1. Fields whose
   * value is zero are omitted.
   */
  private static Bytes message(long... fields) {
    byte[] target = new byte[fields.length * (1 + 10)];
    int end = 0;
    for (int i = 0; i < fields.length; i++) {
      if (fields[i] != 0) {
        end = WireCursor.writeVarint(target, end, (i + 1L) << 3);
        end = WireCursor.writeVarint(target, end, fields[i]);
      }
    }
    return Bytes.of(target, 0, end);
  }
}
