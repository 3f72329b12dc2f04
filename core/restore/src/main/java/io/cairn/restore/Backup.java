// SPDX-License-Identifier: Apache-2.0
package io.cairn.restore;

import io.cairn.kernel.backup.BackupException;
import io.cairn.kernel.backup.BucketEntries;
import io.cairn.kernel.backup.DatabaseReader;
import io.cairn.kernel.index.IndexView;
import io.cairn.kernel.index.KeyIndex;
import io.cairn.kernel.inspection.FootprintReader;
import io.cairn.kernel.records.RevisionKey;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Alarm;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Footprint;
import io.cairn.spi.store.WireCursor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A backup made by etcd or Cairn. Its metadata and alarms are held in memory. */
@OnLane("caller")
public final class Backup {
  static final String KEY = "key";
  static final String LEASE = "lease";

  private static final String ALARM = "alarm";
  static final String AUTH = "auth";
  static final String ROLES = "authRoles";
  static final String USERS = "authUsers";
  private static final String META = "meta";

  /**
   * The buckets that Cairn recognizes. Some are restored, some are read only for validation, and
   * the rest describe only the original cluster.
   */
  private static final List<String> KNOWN =
      List.of(ALARM, AUTH, ROLES, USERS, "cluster", KEY, LEASE, "members", "members_removed", META);

  /**
   * The maximum number of entries in a small bucket, such as {@code meta} or {@code alarm}. A valid
   * backup stays below this limit.
   */
  private static final int SMALL_MAX = 10_000;

  private final DatabaseReader database;
  private final String storageVersion;
  private final Compaction compaction;
  private final boolean authEnabled;
  private final List<Alarm> alarms;

  /**
   * The state of compaction.
   *
   * @param compactRevision the oldest readable revision; -1 if there never was a compaction
   * @param finished the revision of the last compaction that has finished deleting its records; -1
   *     if there is none
   */
  record Compaction(long compactRevision, long finished) {}

  /** Opens a backup and reads its small buckets. */
  public static Backup open(DatabaseReader database) throws IOException {
    if (!database.buckets().contains(KEY)) {
      throw new BackupException(
          "the file is not an etcd database: it has no bucket 'key', only " + database.buckets());
    }
    return new Backup(database);
  }

  private Backup(DatabaseReader database) throws IOException {
    this.database = database;
    Map<String, Bytes> meta = small(META);
    this.storageVersion = meta.getOrDefault("storageVersion", Bytes.EMPTY).toUtf8();
    long finished = revision(meta, "finishedCompactRev");
    this.compaction =
        new Compaction(Math.max(finished, revision(meta, "scheduledCompactRev")), finished);
    Bytes enabled = small(AUTH).getOrDefault("authEnabled", Bytes.EMPTY);
    this.authEnabled = enabled.length() == 1 && enabled.byteAt(0) == 1;
    this.alarms = readAlarms();
  }

  /**
   * Returns etcd's storage version, such as {@code 3.7.0}. The string is empty for backups from
   * before etcd 3.6.
   */
  public String storageVersion() {
    return storageVersion;
  }

  /** Whether authentication was enabled when the backup was made. */
  public boolean authEnabled() {
    return authEnabled;
  }

  /** The alarms that are raised. */
  public List<Alarm> alarms() {
    return alarms;
  }

  /** Buckets that are unknown to etcd 3.7 and earlier; their content is not restored. */
  public List<String> unknownBuckets() {
    return database.buckets().stream().filter(name -> !KNOWN.contains(name)).toList();
  }

  /** The records, leases and users. */
  public RestoreSource content() {
    return new BackupSource(this);
  }

  /** Measures a range. This needs as much off-heap memory as a member's key index. */
  public Footprint measure(Footprint.Request request) throws IOException {
    try (KeyIndex index = KeyIndex.frugal()) {
      var _ = new HistoryEntries(this).load(index);
      try (IndexView keys = index.view()) {
        return FootprintReader.read(keys, request);
      }
    }
  }

  Compaction compaction() {
    return compaction;
  }

  DatabaseReader database() {
    return database;
  }

  private Map<String, Bytes> small(String bucket) throws IOException {
    Map<String, Bytes> found = new TreeMap<>();
    BucketEntries entries = database.entries(bucket);
    while (entries.next()) {
      if (found.size() == SMALL_MAX) {
        throw BackupException.damaged(
            "bucket '" + bucket + "'", "it has more entries than allowed");
      }
      found.put(entries.key().toUtf8(), entries.value());
    }
    return found;
  }

  private static long revision(Map<String, Bytes> meta, String name) throws IOException {
    Bytes stored = meta.get(name);
    long revision;
    try {
      revision = stored == null ? -1 : RevisionKey.parse(stored).main();
    } catch (IllegalArgumentException e) {
      revision = Long.MAX_VALUE;
    }
    if (revision > HistoryEntries.REVISION_MAX) {
      throw BackupException.damaged("'" + name + "' of bucket 'meta'", "it is not a revision");
    }
    return revision;
  }

  private List<Alarm> readAlarms() throws IOException {
    List<Alarm> found = new ArrayList<>();
    BucketEntries entries = database.entries(ALARM);
    while (entries.next()) {
      if (found.size() == SMALL_MAX) {
        throw BackupException.damaged("bucket 'alarm'", "it has more entries than allowed");
      }
      found.add(alarm(entries.key()));
    }
    return List.copyOf(found);
  }

  private static Alarm alarm(Bytes message) throws IOException {
    try {
      long member = 0;
      long kind = 0;
      WireCursor in = new WireCursor(message);
      while (in.hasMore()) {
        int tag = in.tag();
        switch (tag) {
          case 0x08 -> member = in.varint();
          case 0x10 -> kind = in.varint();
          default -> throw in.malformed("unexpected tag " + tag + " in an alarm");
        }
      }
      if (kind == 1 || kind == 2) {
        return new Alarm(member, kind == 1 ? Alarm.Kind.NOSPACE : Alarm.Kind.CORRUPT);
      }
      throw new IllegalArgumentException("unknown alarm type " + kind);
    } catch (IllegalArgumentException e) {
      throw BackupException.damaged("bucket 'alarm'", String.valueOf(e.getMessage()));
    }
  }
}
