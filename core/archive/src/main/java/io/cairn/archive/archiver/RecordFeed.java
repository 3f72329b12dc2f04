// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.archiver;

import io.cairn.archive.format.Item;
import io.cairn.archive.format.SegmentWriter;
import io.cairn.internal.Scale;
import io.cairn.kernel.ArchiveSources;
import io.cairn.kernel.records.RecentCursor;
import io.cairn.kernel.records.RecordFormat;
import io.cairn.kernel.records.RevisionKey;
import io.cairn.kernel.state.RevisionPins;
import io.cairn.kernel.state.State;
import io.cairn.kernel.state.StateStore;
import io.cairn.kernel.state.StoredNumbers;
import io.cairn.kernel.state.Tables;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/**
 * Copies consecutive records into a delta. Records are read from the recent log if possible, and
 * otherwise from the engine. The feed delays compaction until the records are archived, but only
 * for a limited time. No view is open during an upload.
 */
@OnLane("archive")
final class RecordFeed implements AutoCloseable {
  private static final RecordFormat FORMAT = new RecordFormat(Tables.REVISIONS);
  private static final long HELD_NANOS_MAX = TimeUnit.MINUTES.toNanos(15);

  /**
   * The maximum time for which archiving may delay an urgent compaction. A compaction is urgent if
   * a client is waiting for it or the store is close to its quota.
   */
  private static final long URGENT_HELD_NANOS_MAX = TimeUnit.SECONDS.toNanos(3);

  /** A special value of {@link #sub}: all records of the revision have been copied. */
  private static final int ALL = Integer.MAX_VALUE;

  /** The result of copying. */
  enum Outcome {
    /** All records have been copied. */
    COPIED,
    /**
     * Some records cannot be copied yet: they have been dropped from the recent log, but have not
     * reached the engine.
     */
    NOT_YET,
    /** Compaction has removed some records. */
    FREED
  }

  private final ArchiveSources sources;
  private RevisionPins.Pin pin;

  /**
   * The store whose records are pinned against compaction. Installing a snapshot replaces the
   * store.
   */
  private StateStore pinnedStore;

  // The archive lane writes this field. The compaction lane reads it when checking the revision
  // pin.
  private volatile boolean nearQuota;

  // The main revision and sub-revision of the last record that was copied.
  private long main;
  private int sub;

  RecordFeed(ArchiveSources sources) {
    this.sources = sources;
    this.pinnedStore = sources.state().store();
    this.pin = sources.pins().pinAll(this::heldNanosMax);
  }

  /**
   * Resumes copying after {@code revision}, and lets compaction free the records up to that
   * revision.
   */
  void resumeAfter(long revision) {
    main = revision;
    sub = ALL;
    if (!isPinned(sources.state())) {
      pin.close();
      pinnedStore = sources.state().store();
      pin = sources.pins().pinAll(this::heldNanosMax);
    }
    pin.advance(revision);
    long quota = sources.context().options().effectiveQuotaBytes();
    nearQuota = sources.flushed().engine().size().inUseBytes() > quota - quota / 4;
  }

  /**
   * Copies the records up to {@code revision} into {@code out}, and uploads each object as it
   * becomes full.
   */
  Outcome copyUpTo(long revision, SegmentWriter out) throws IOException {
    while (firstMissing() <= revision) {
      if (out.isFull()) {
        out.uploadPart();
      }
      State state = sources.state();
      RecentCursor recent = state.recent().from(firstMissing());
      if (recent != null) {
        copyRecent(recent, revision, out);
      } else {
        Outcome outcome = copyStored(state, revision, out);
        if (outcome != Outcome.COPIED) {
          return outcome;
        }
      }
    }
    return Outcome.COPIED;
  }

  @Override
  public void close() {
    pin.close();
  }

  /**
   * Copies records from the recent log until {@code out} is full or {@code revision} has been
   * copied.
   */
  private void copyRecent(RecentCursor records, long revision, SegmentWriter out) {
    while (records.next() && records.main() <= revision) {
      if (records.main() > main || records.sub() > sub) {
        if (out.isFull()) {
          return;
        }
        add(
            new RevisionKey(records.main(), records.sub(), records.isTombstone()),
            records.stored(),
            out);
      }
    }
    complete(revision);
  }

  /** Copies records from the engine until {@code out} is full or no records remain. */
  private Outcome copyStored(State state, long revision, SegmentWriter out) {
    try (StorageView view = state.store().tryView()) {
      if (view == null) {
        return Outcome.NOT_YET;
      }
      StoredNumbers stored = StoredNumbers.of(view);
      long first = firstMissing();
      if (first <= stored.compactRevision() && !(isPinned(state) && pin.revision() < first)) {
        return Outcome.FREED;
      }
      long last = Math.min(revision, stored.revision());
      if (last < first) {
        return Outcome.NOT_YET;
      }
      Bytes from = RevisionKey.encode(first, sub == ALL ? 0 : sub + 1, false);
      try (Cursor records = view.scan(Tables.REVISIONS, from, RevisionKey.firstOf(last + 1))) {
        while (records.next()) {
          if (out.isFull()) {
            return Outcome.COPIED;
          }
          Bytes key = records.key();
          add(RevisionKey.parse(key), FORMAT.open(key, records.value()), out);
        }
      }
      complete(last);
      return Outcome.COPIED;
    }
  }

  private void add(RevisionKey at, Bytes record, SegmentWriter out) {
    if (at.sub() == 0 ? at.main() != main + 1 : at.main() != main || at.sub() - 1 != sub) {
      throw missingRecord();
    }
    out.add(new Item.KeyChange(at, record));
    main = at.main();
    sub = at.sub();
  }

  private void complete(long revision) {
    if (main != revision) {
      throw missingRecord();
    }
    sub = ALL;
  }

  private StorageException missingRecord() {
    return new StorageException.Damaged(
        "table 'revisions' lacks a record of revision %d or %d"
            .formatted(firstMissing(), firstMissing() + 1));
  }

  /** Returns the lowest revision that may still have records to copy. */
  private long firstMissing() {
    return sub == ALL ? main + 1 : main;
  }

  @SuppressWarnings("ReferenceEquality") // Stores are compared by identity.
  private boolean isPinned(State state) {
    return state.store() == pinnedStore && pin.isKept();
  }

  private long heldNanosMax(boolean awaited) {
    return Scale.nanos(awaited || nearQuota ? URGENT_HELD_NANOS_MAX : HELD_NANOS_MAX);
  }
}
