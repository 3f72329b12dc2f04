// SPDX-License-Identifier: Apache-2.0
package io.cairn.restore;

import io.cairn.internal.InvariantViolation;
import io.cairn.kernel.apply.Recovery;
import io.cairn.kernel.backup.BackupException;
import io.cairn.kernel.cluster.AlarmRegistry;
import io.cairn.kernel.cluster.MemberRegistry;
import io.cairn.kernel.command.FeatureLevel;
import io.cairn.kernel.lease.LeaseRecord;
import io.cairn.kernel.lease.LeaseRegistry;
import io.cairn.kernel.records.RecordFormat;
import io.cairn.kernel.snapshot.BulkLoader;
import io.cairn.kernel.snapshot.BulkLoader.Progress;
import io.cairn.kernel.snapshot.BulkLoader.Target;
import io.cairn.kernel.state.EngineFlusher;
import io.cairn.kernel.state.Tables;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Alarm;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Reason;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Converts a backup into the rows of an engine. It checks each record before it writes it.
 *
 * <p>This class restores the leases, the alarms, and the history of keys, including each key's
 * revisions, version and lease. The member list is replaced with the founders of the new cluster.
 *
 * <p><b>Blocking.</b> A call blocks until everything has been read and written. <b>Failure.</b>
 * {@link BackupException} for invalid content; {@link io.cairn.spi.storage.StorageException} from
 * the engine.
 */
@OnLane("caller")
public final class Restoration {
  /** The Raft term of the log entries that add the founding members. */
  public static final long TERM = 1;

  /** The bump with which the clock alone chooses the new revision. */
  public static final long RAISE = 1;

  /**
   * The grant index of every restored lease. A grant index is the log index of the entry that
   * granted the lease. Leases granted after the restore have higher indexes.
   */
  private static final long GRANT_INDEX = 1;

  private static final int ROWS_PER_PROGRESS = 10_000;
  private static final RecordFormat RECORDS = new RecordFormat(Tables.REVISIONS);

  /**
   * A summary of the restored content.
   *
   * @param revision the store's revision before a raise by the clock
   * @param compactRevision the oldest readable revision, or -1 if all revisions are readable
   * @param rows the number of rows in all tables
   * @param bytes the size of their keys and values
   * @param checksum the checksum of all rows, with which the engine is compared
   * @param digest the SHA-256 of all rows
   */
  public record Content(
      long revision, long compactRevision, long rows, long bytes, Bytes checksum, Bytes digest) {}

  private final RestoreSource source;
  private final List<ConfigurationChange> founders;
  private final long bump;
  private final long distance;

  /**
   * Prepares to restore {@code backup}.
   *
   * @param founders the entries with which the log of the new cluster begins
   * @param bump 0 keeps the revision and the history. Otherwise the new cluster {@linkplain
   *     io.cairn.kernel.cluster.RevisionRaise raises its revision} before it serves, also above
   *     this number
   */
  public Restoration(Backup backup, List<ConfigurationChange> founders, long bump) {
    this(new BackupSource(backup), founders, bump);
  }

  /**
   * Prepares to restore {@code source}. The other parameters are described at {@link
   * #Restoration(Backup, List, long)}.
   */
  public Restoration(RestoreSource source, List<ConfigurationChange> founders, long bump) {
    this(source, founders, bump, 0);
  }

  private Restoration(
      RestoreSource source, List<ConfigurationChange> founders, long bump, long distance) {
    this.source = source;
    this.founders = List.copyOf(founders);
    this.bump = bump;
    this.distance = distance;
  }

  /**
   * Also adds {@code exactly} to the revision, and compacts the history unless that is 0. The
   * number is the same for all members, so they need not agree on it through their log.
   */
  public Restoration raisingBy(long exactly) {
    return new Restoration(source, founders, bump, exactly);
  }

  /** Writes everything to the empty {@code engine} and makes it durable. */
  public Content fill(StorageEngine engine, Progress progress) throws IOException {
    return fill(Target.of(engine), progress);
  }

  /** Writes everything to {@code target} and makes it durable. */
  public Content fill(Target target, Progress progress) throws IOException {
    return new Run(target, progress).run();
  }

  /**
   * Computes the checksum of all rows in {@code engine}, so that the caller can verify what was
   * written.
   */
  public static Bytes checksum(StorageEngine engine, Progress progress) {
    return read(engine, progress, ContentDigest.checksum());
  }

  /** Computes the SHA-256 of all rows in {@code engine}. */
  public static Bytes digest(StorageEngine engine, Progress progress) {
    return read(engine, progress, ContentDigest.sha256());
  }

  private static Bytes read(StorageEngine engine, Progress progress, ContentDigest digest) {
    long rows = 0;
    long bytes = 0;
    try (StorageView view = engine.view()) {
      for (Table table : Tables.ALL) {
        digest.begin(table);
        try (Cursor cursor = view.scan(table, Bytes.EMPTY, Bytes.EMPTY)) {
          while (cursor.next()) {
            Bytes key = cursor.key();
            Bytes value = cursor.value();
            digest.add(key, value);
            bytes += key.length() + (long) value.length();
            if (++rows % ROWS_PER_PROGRESS == 0) {
              progress.at(rows, bytes);
            }
          }
        }
      }
    }
    return digest.result();
  }

  /** The state of one restore pass. */
  private final class Run {
    private final BulkLoader loader;
    private final ContentDigest checksum = ContentDigest.checksum();
    private final ContentDigest digest = ContentDigest.sha256();

    Run(Target target, Progress progress) {
      this.loader = new BulkLoader(target, progress);
    }

    Content run() throws IOException {
      begin(Tables.REVISIONS);
      long revision =
          source.history((key, record) ->
              put(new Mutation.Put(Tables.REVISIONS, key, RECORDS.seal(key, record))));
      long compactRevision = source.compactRevision();
      // The revision was taken from the last record in the history, but compaction may have removed
      // later records. The store's revision must be at least the compact revision.
      revision = Math.max(revision, compactRevision);
      if (bump > HistoryEntries.REVISION_MAX) {
        throw new BackupException("--bump-revision must be at most " + HistoryEntries.REVISION_MAX);
      }
      if (bump > revision || distance > 0) {
        revision = Math.max(bump, revision + distance);
        compactRevision = revision;
      }
      begin(Tables.LEASES);
      source.leases(this::putLease);
      begin(Tables.AUTH);
      List<Mutation> users = source.users();
      puts(users);
      begin(Tables.MEMBERS);
      puts(members(!users.isEmpty()));
      begin(Tables.ALARMS);
      puts(alarms());
      begin(Tables.META);
      puts(numbers(revision, compactRevision));
      loader.finish();
      return new Content(
          revision,
          compactRevision,
          loader.rows(),
          loader.bytes(),
          checksum.result(),
          digest.result());
    }

    private void begin(Table table) {
      checksum.begin(table);
      digest.begin(table);
    }

    private void putLease(LeaseRegistry.Lease lease) {
      put(
          requirePut(
              LeaseRecord.put(
                  new LeaseRegistry.Lease(
                      lease.id(), lease.ttlSeconds(), lease.remainingSeconds(), GRANT_INDEX))));
    }

    private void puts(List<Mutation> mutations) {
      mutations.stream()
          .map(Restoration::requirePut)
          .sorted(Comparator.comparing(Mutation.Put::key))
          .forEach(this::put);
    }

    private void put(Mutation.Put mutation) {
      checksum.add(mutation.key(), mutation.value());
      digest.add(mutation.key(), mutation.value());
      loader.add(mutation);
    }
  }

  static Mutation.Put requirePut(Mutation mutation) {
    if (mutation instanceof Mutation.Put put) {
      return put;
    }
    throw new InvariantViolation("expected only puts in a restore, but found a deletion");
  }

  /** Returns the membership rows that result from adding the founding members. */
  private List<Mutation> members(boolean hasUsers) {
    List<Mutation> rows = new ArrayList<>();
    MemberRegistry registry = new MemberRegistry();
    for (ConfigurationChange founder : founders) {
      Reason refusal = registry.apply(founder, rows);
      InvariantViolation.check(refusal == null, "the initial members are distinct");
    }
    if (bump > 0) {
      registry.demandRaise(rows);
    }
    if (hasUsers) {
      registry.raiseLevel(FeatureLevel.ACCESS_CONTROL, rows);
    }
    return rows;
  }

  private List<Mutation> alarms() {
    List<Mutation> rows = new ArrayList<>();
    AlarmRegistry registry = new AlarmRegistry();
    for (Alarm alarm : source.alarms()) {
      // Every raise settles a dispute, because the operator has chosen this history.
      if (distance == 0 || !alarm.equals(AlarmRegistry.DISPUTE)) {
        var _ = registry.apply(Alarm.Action.ACTIVATE, alarm, rows);
      }
    }
    return rows;
  }

  private List<Mutation> numbers(long revision, long compactRevision) {
    List<Mutation> rows = new ArrayList<>();
    rows.add(EngineFlusher.number(Tables.FORMAT, Recovery.FORMAT));
    rows.add(EngineFlusher.number(Tables.APPLIED_INDEX, founders.size()));
    rows.add(EngineFlusher.number(Tables.APPLIED_TERM, TERM));
    rows.add(EngineFlusher.number(Tables.REVISION, revision));
    rows.add(EngineFlusher.number(Tables.COMPACTION_FLOOR, compactRevision));
    if (source.compacted() >= 0) {
      rows.add(EngineFlusher.number(Tables.COMPACTED, source.compacted()));
    }
    return rows;
  }
}
