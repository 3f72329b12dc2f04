// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.replay;

import io.cairn.kernel.index.HistoryTrimmer;
import io.cairn.kernel.index.IndexLoader;
import io.cairn.kernel.index.IndexView;
import io.cairn.kernel.index.KeyIndex;
import io.cairn.kernel.index.KeyRecord;
import io.cairn.kernel.lease.LeaseRecord;
import io.cairn.kernel.lease.LeaseRegistry;
import io.cairn.kernel.maintenance.RecordHasher;
import io.cairn.kernel.records.RecordFormat;
import io.cairn.kernel.records.RevisionKey;
import io.cairn.kernel.state.Tables;
import io.cairn.restore.RestoreSource;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.store.Alarm;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValueFormat;
import java.io.IOException;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The verified state of a store at one revision. It holds the leases, the users and an off-heap key
 * index. The records are read from the archive again when they are needed.
 */
@OnLane("caller")
public final class ArchivedState implements AutoCloseable {
  private static final RecordFormat RECORDS = new RecordFormat(Tables.REVISIONS);

  private final Supplier<Replay> passes;
  private final Replay checked;
  private final KeyIndex index;

  private ArchivedState(Supplier<Replay> passes, Replay checked, KeyIndex index) {
    this.passes = passes;
    this.checked = checked;
    this.index = index;
  }

  /**
   * Builds the state by making the first pass over the archive. {@code passes} starts a new pass
   * each time it is called.
   */
  static ArchivedState read(Supplier<Replay> passes) throws IOException {
    Replay replay = passes.get();
    KeyIndex index = KeyIndex.frugal();
    try {
      long base = replay.revision();
      boolean hasRecord = replay.next();
      IndexLoader loader = index.loader(1);
      try (IndexLoader.Partition keys = loader.partition(0)) {
        for (; hasRecord && replay.at().main() <= base; hasRecord = replay.next()) {
          if (loader.isCrowded()) {
            keys.consolidate();
          }
          RevisionKey at = replay.at();
          keys.add(KeyValueFormat.decode(replay.record()), at.main(), at.sub(), at.tombstone());
        }
      }
      var _ = loader.finish(base);
      // The deltas include what the store has long compacted, so its compactions are repeated.
      HistoryTrimmer trimmer = new HistoryTrimmer(index);
      for (; hasRecord; hasRecord = replay.next()) {
        RevisionKey at = replay.at();
        trimmer.trim(replay.compactRevision(), at.main());
        Bytes key = KeyValueFormat.key(replay.record());
        var _ =
            at.tombstone()
                ? index.writer().tombstone(key, at.main(), at.sub())
                : index.writer().put(key, at.main(), at.sub());
      }
      var _ = index.writer().publish(replay.revision());
      return new ArchivedState(passes, replay, index);
    } catch (IOException | RuntimeException e) {
      index.close();
      throw e;
    }
  }

  /** The store's revision. */
  public long revision() {
    return checked.revision();
  }

  /** The oldest readable revision, or -1 if there never was a compaction. */
  public long compactRevision() {
    return checked.compactRevision();
  }

  /** The time at which the cluster was in this state, accurate to a tenth of a second. */
  public long millis() {
    return checked.millis();
  }

  /** The memory of the key index. */
  public long indexBytes() {
    return index.usedBytes();
  }

  /** The number of keys. */
  public long keyCount() {
    try (IndexView keys = index.view()) {
      return keys.count(KeyRange.ALL, revision());
    }
  }

  /** Returns a restore source that includes all history that was readable in the original store. */
  public RestoreSource withHistory() {
    return new Source(compactRevision());
  }

  /**
   * Returns a restore source without history, as if the store had been compacted at this state's
   * revision.
   */
  public RestoreSource withoutHistory() {
    return new Source(revision());
  }

  /**
   * Computes the hash that {@code HashKV} would return on a member restored from {@link
   * #withHistory}.
   */
  public int hashKv(StorageView restored) {
    RecordHasher hasher = new RecordHasher(compactRevision(), revision());
    try (IndexView keys = index.view();
        Cursor records = restored.scan(Tables.REVISIONS, Bytes.EMPTY, Bytes.EMPTY)) {
      while (records.next()) {
        Bytes key = records.key();
        hasher.add(key, RECORDS.open(key, records.value()), compactRevision() < 0 ? null : keys);
      }
    }
    return hasher.hash();
  }

  @Override
  public void close() {
    index.close();
  }

  /**
   * A restore source that presents the store as if a compaction to revision {@code floor} had
   * completed.
   */
  private final class Source implements RestoreSource {
    private final long floor;

    Source(long floor) {
      this.floor = floor;
    }

    @Override
    public long history(BiConsumer<Bytes, Bytes> sink) throws IOException {
      Replay replay = passes.get();
      try (IndexView keys = index.view()) {
        while (replay.next()) {
          if (survives(replay.at(), replay.record(), keys)) {
            sink.accept(replay.at().encode(), replay.record());
          }
        }
      }
      return revision();
    }

    /**
     * Whether a record survives the compaction, by the rule of {@link
     * io.cairn.kernel.index.IndexCompaction}.
     */
    private boolean survives(RevisionKey at, Bytes record, IndexView keys) {
      if (at.main() > floor || at.tombstone()) {
        return at.main() >= floor;
      }
      KeyRecord current = keys.get(KeyValueFormat.key(record), floor);
      return current != null && current.modRevision() == at.main() && current.sub() == at.sub();
    }

    @Override
    public long compactRevision() {
      return floor;
    }

    @Override
    public long compacted() {
      return floor;
    }

    @Override
    public void leases(Consumer<LeaseRegistry.Lease> sink) {
      checked.rows(Tables.LEASES).forEach((key, row) -> sink.accept(LeaseRecord.decode(key, row)));
    }

    @Override
    public List<Mutation> users() {
      return checked.rows(Tables.AUTH).entrySet().stream()
          .<Mutation>map(row -> new Mutation.Put(Tables.AUTH, row.getKey(), row.getValue()))
          .toList();
    }

    @Override
    public List<Alarm> alarms() {
      return List.of();
    }
  }
}
