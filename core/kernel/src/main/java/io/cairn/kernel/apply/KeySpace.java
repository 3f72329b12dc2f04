// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.apply;

import io.cairn.internal.InvariantViolation;
import io.cairn.internal.Scale;
import io.cairn.kernel.index.IndexCursor;
import io.cairn.kernel.index.IndexReader;
import io.cairn.kernel.index.IndexWriter;
import io.cairn.kernel.index.KeyRecord;
import io.cairn.kernel.lease.LeaseRegistry;
import io.cairn.kernel.range.RangeReader;
import io.cairn.kernel.range.RecordSource;
import io.cairn.kernel.records.RecentLog;
import io.cairn.kernel.records.RecentView;
import io.cairn.kernel.state.EngineFlusher;
import io.cairn.kernel.state.RecordReader;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.store.AnswerRoom;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.DeleteResult;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.PutResult;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.ResponseHeader;
import io.cairn.spi.store.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The writable key space. Entries are applied one at a time, each between {@link #begin} and {@link
 * #end}. All changes of an entry share one revision.
 *
 * <p>Every member applies an entry's changes identically. Some data is read only to build the
 * response: ranges, and the previous values of deleted keys. Only the member with the waiting
 * client reads this data, subject to the memory limit. Otherwise a single transaction with large
 * reads could crash all members, and crash them again at each restart.
 */
@OnLane("apply")
public final class KeySpace {

  /**
   * The number of bytes that a transaction may read without reserving memory. The allowance is
   * larger than the usual size limit for a value. A failed compare-and-swap can therefore return
   * the current value even when other requests hold all the memory.
   */
  private static final int UNCHARGED_READ_BYTES = 2 << 20;

  /**
   * A range deletion collects its keys in batches. These constants limit the number of keys and the
   * total bytes in a batch.
   */
  private static final int DELETED_AT_ONCE = 1000;

  private static final int DELETED_AT_ONCE_BYTES = 1 << 20;

  private IndexWriter index;
  private final RecentLog recent;
  private final EngineFlusher flush;
  private final RecordReader records;
  private final IndexWriter.Replaced replaced;
  private final LeaseRegistry leases;
  private long revision;
  private long compactRevision;

  /** The previous compact revision. */

  // The sub-revision of the next change. It is 0 until the current entry changes something.
  private int nextSub;

  /**
   * The memory reservation for the entry's response; null if no client is waiting or the memory is
   * exhausted.
   */
  private @Nullable AnswerRoom room;

  private boolean complete = true;
  private long unchargedBytes;

  /**
   * Whether some of the current entry's records were flushed to the engine early. Those records may
   * no longer be in the recent log.
   */
  private boolean flushedAhead;

  // These counters cover the time since this process started.
  private final LongAdder puts = new LongAdder();
  private final LongAdder putBytes = new LongAdder();
  private final LongAdder deletions = new LongAdder();
  private final LongAdder fetches = new LongAdder();

  /** Creates a key space whose current revision is {@code revision}. */
  public KeySpace(
      IndexWriter index,
      RecentLog recent,
      EngineFlusher flush,
      RecordReader records,
      LeaseRegistry leases,
      long revision,
      long compactRevision) {
    this.index = index;
    this.recent = recent;
    this.flush = flush;
    this.records = records;
    this.replaced = records::replaced;
    this.leases = leases;
    this.revision = revision;
    this.compactRevision = compactRevision;
  }

  /** Resets the key space to a newly installed snapshot. Call this method only between entries. */
  void restart(IndexWriter writer, long atRevision, long atFloor) {
    InvariantViolation.check(
        nextSub == 0, "no entry is being applied while a snapshot is installed");
    index = writer;
    revision = atRevision;
    compactRevision = atFloor;
  }

  /**
   * The revision after the last completed entry. It excludes the changes of an entry that is being
   * applied.
   */
  long revision() {
    return revision;
  }

  /**
   * The revision that reads within the current entry see. It is {@code revision} until the entry
   * makes its first change, and {@code revision + 1} afterwards.
   */
  long visibleRevision() {
    return nextSub == 0 ? revision : revision + 1;
  }

  /** The oldest revision that can be read. */
  long compactRevision() {
    return compactRevision;
  }

  /**
   * Begins applying an entry.
   *
   * @param responseRoom the memory reservation for the entry's response; null if no client is
   *     waiting
   */
  void begin(@Nullable AnswerRoom responseRoom) {
    InvariantViolation.check(
        nextSub == 0, "the previous entry is complete before the next one begins");
    room = responseRoom;
    complete = true;
    unchargedBytes = 0;
  }

  /**
   * Finishes applying the current entry. The revision advances only if the entry has changed
   * something.
   *
   * @return false if the response is incomplete because there was not enough memory for its reads
   */
  boolean end() {
    if (flushedAhead) {
      // Flush the entry's remaining records too: once any record of a revision has left memory,
      // readers look for the whole revision in the engine.
      flush.flushAhead(recent.unpublished());
      flushedAhead = false;
    }
    revision = visibleRevision();
    nextSub = 0;
    room = null;
    return complete;
  }

  /** Continues at a much later revision, and compacts all before it. */
  void skipTo(long later) {
    // The recent log has no gaps, so it begins anew.
    flush.flushAhead(recent.unpublished());
    flush.whileIdle(() -> recent.restart(later));
    revision = later;
    compact(later);
  }

  /** Raises the compact revision. */
  void compact(long revision) {
    if (revision <= compactRevision) {
      throw new StoreException(new Reason.Compacted(compactRevision));
    }
    if (revision > this.revision) {
      throw new StoreException(new Reason.FutureRevision());
    }
    compactRevision = revision;
  }

  /**
   * Validates a put without changing anything, and throws if the put cannot be executed. The lease
   * is checked first.
   */
  void check(PutRequest put) {
    checkLease(put);
    checkPresence(put);
  }

  private void checkLease(PutRequest put) {
    if (put.lease() != 0 && !leases.exists(put.lease())) {
      throw new StoreException(new Reason.LeaseNotFound());
    }
  }

  private void checkPresence(PutRequest put) {
    if ((put.ignoreValue() || put.ignoreLease())
        && index.get(put.key(), IndexReader.LATEST) == null) {
      throw new StoreException(new Reason.KeyNotFound());
    }
  }

  /** Executes a put that has passed {@link #check}. */
  PutResult put(PutRequest put, ResponseHeader header) {
    Bytes key = put.key();
    Bytes value = put.value();
    long lease = put.lease();
    @Nullable Bytes previous = null;
    if ((put.prevKv() && room != null) || put.ignoreValue() || put.ignoreLease()) {
      previous = current(key);
      // previous is null if the same transaction has already deleted the key. In that case,
      // ignoreValue stores an empty value, and ignoreLease attaches no lease. etcd refuses most
      // such transactions, and crashes on the others.
      if (previous != null) {
        KeyValue kv = KeyValueFormat.decode(previous);
        value = put.ignoreValue() ? kv.value() : value;
        lease = put.ignoreLease() ? kv.lease() : lease;
      }
    }
    int sub = nextSub++;
    KeyRecord record = index.put(key, revision + 1, sub, value.length(), lease, replaced);
    puts.increment();
    putBytes.add((long) key.length() + value.length());
    recent.appendPut(
        key, record.createRevision(), record.modRevision(), sub, record.version(), value, lease);
    makeRoom();
    return new PutResult(header, put.prevKv() ? retainedForClient(previous) : null);
  }

  /**
   * Returns the record if a client is waiting for the response and enough memory is available.
   * Otherwise returns null.
   */
  private @Nullable Bytes retainedForClient(@Nullable Bytes record) {
    AnswerRoom within = room;
    if (record == null || within == null) {
      return null;
    }
    if (new Bounded(within).gathered(RecordSource.RECORD_BYTES + record.length())) {
      return record;
    }
    room = null;
    complete = false;
    return null;
  }

  /**
   * Flushes the current entry's records to the engine early if too many have accumulated. A small
   * entry can produce a lot of data, by deleting a huge range or by rewriting large values with
   * {@code ignoreValue}. Without this flush, such an entry could exhaust the heap on every member
   * and at every replay.
   */
  private void makeRoom() {
    if (flush.isBehind(recent.end())) {
      flush.flushAhead(recent.unpublished());
      recent.dropUnpublished();
      flushedAhead = true;
    }
  }

  /** Deletes the existing keys of a range. */
  DeleteResult delete(DeleteRequest delete, HeaderSource headers) {
    KeyRange range = delete.range();
    List<Bytes> previous = List.of();
    if (delete.prevKv()) {
      previous = read(RangeRequest.of(range), headers.of(0)).kvs();
    }
    long deleted = 0;
    if (range.isSingle()) {
      deleted = delete(range.key()) ? 1 : 0;
    } else {
      List<Bytes> keys = firstKeys(range);
      while (!keys.isEmpty()) {
        for (Bytes key : keys) {
          InvariantViolation.check(delete(key), "a key that was found can be deleted");
        }
        deleted += keys.size();
        // Start the next scan at the last key of this batch. That key has just been deleted, so the
        // scan will not return it again.
        keys = firstKeys(new KeyRange(keys.getLast(), range.end()));
      }
    }
    return new DeleteResult(headers.of(visibleRevision()), deleted, previous);
  }

  /**
   * Returns the next batch of keys to delete from a range. A change invalidates the cursor, so the
   * keys are collected before they are deleted. Collecting a large range all at once could exhaust
   * the heap on every member.
   */
  private List<Bytes> firstKeys(KeyRange range) {
    List<Bytes> keys = new ArrayList<>();
    IndexCursor cursor = index.scan(range, IndexReader.LATEST);
    long bytes = 0;
    while (keys.size() < Scale.count(DELETED_AT_ONCE)
        && bytes < DELETED_AT_ONCE_BYTES
        && cursor.next()) {
      Bytes key = cursor.key();
      keys.add(key);
      bytes += key.length();
    }
    return keys;
  }

  /**
   * Deletes the keys attached to a lease, in byte order. It works in batches, because a lease may
   * have more keys than fit into the heap.
   */
  void deleteLeased(long lease) {
    int atOnce = Scale.count(DELETED_AT_ONCE);
    List<Bytes> keys = index.takeLeased(lease, atOnce, DELETED_AT_ONCE_BYTES);
    while (!keys.isEmpty()) {
      for (Bytes key : keys) {
        InvariantViolation.check(delete(key), "a key that is attached to a lease exists");
      }
      keys = index.takeLeased(lease, atOnce, DELETED_AT_ONCE_BYTES);
    }
  }

  /** Whether {@code test} holds for all keys that are attached to a lease. */
  boolean allLeasedMatch(long lease, Predicate<Bytes> test) {
    return index.allLeasedMatch(lease, test);
  }

  /** Deletes a key if it exists. */
  private boolean delete(Bytes key) {
    KeyRecord deleted = index.tombstone(key, revision + 1, nextSub);
    if (deleted == null) {
      return false;
    }
    records.replaced(deleted.modRevision(), deleted.sub());
    recent.appendTombstone(key, revision + 1, nextSub);
    nextSub++;
    deletions.increment();
    makeRoom();
    return true;
  }

  /**
   * Reads a range for the entry's response; returns an empty result if no client is waiting. Throws
   * if the revision cannot be read.
   */
  RangeResult read(RangeRequest range, ResponseHeader header) {
    AnswerRoom within = room;
    if (within != null) {
      long at = range.revision() > 0 ? range.revision() : IndexReader.LATEST;
      RangeResult result = new RangeReader(index, range, at).read(header, new Bounded(within));
      if (result != null) {
        return result;
      }
      room = null;
      complete = false;
    }
    return new RangeResult(header, List.of(), false, 0);
  }

  /** A source of records that keeps a read within the memory limit. */
  private final class Bounded implements RecordSource {
    private final AnswerRoom within;

    Bounded(AnswerRoom within) {
      this.within = within;
    }

    @Override
    public boolean fetch(long[] mains, int[] subs, int count, @Nullable Bytes[] into) {
      KeySpace.this.fetch(mains, subs, count, into);
      return true;
    }

    @Override
    public boolean gathered(long bytes) {
      if (unchargedBytes + bytes <= UNCHARGED_READ_BYTES) {
        unchargedBytes += bytes;
        return true;
      }
      return within.take(bytes);
    }
  }

  /** Returns an evaluator for comparisons against the current key space. */
  Compares compares() {
    return new Compares(index, this::fetch);
  }

  /** Reads the record of a revision that was found in the index. */
  private Bytes record(long main, int sub) {
    @Nullable Bytes[] found = new Bytes[1];
    fetch(new long[] {main}, new int[] {sub}, 1, found);
    return Objects.requireNonNull(found[0]);
  }

  private @Nullable Bytes current(Bytes key) {
    KeyRecord record = index.get(key, IndexReader.LATEST);
    return record == null ? null : record(record.modRevision(), record.sub());
  }

  /**
   * Fetches records, and blocks if they must be read from the engine. The apply lane cannot
   * continue meanwhile, because any later entry may depend on the result.
   */
  private void fetch(long[] mains, int[] subs, int count, @Nullable Bytes[] into) {
    fetches.increment();
    long published = recent.published().lastRevision();
    boolean old = false;
    boolean young = false;
    for (int i = 0; i < count; i++) {
      old |= mains[i] <= published;
      young |= mains[i] > published;
    }
    if (old) {
      records.read(mains, subs, count, into);
    }
    if (young) {
      RecentView own = recent.unpublished();
      for (int i = 0; i < count; i++) {
        if (mains[i] > published) {
          Bytes found = own.find(mains[i], subs[i]);
          into[i] = found != null ? found : flushedAhead(mains[i], subs[i]);
        }
      }
    }
    for (int i = 0; i < count; i++) {
      InvariantViolation.check(into[i] != null, "every record that the index refers to exists");
    }
  }

  /**
   * Reads an unpublished record from the engine. This is needed if the record has already left the
   * recent log; see {@link #makeRoom}.
   */
  private @Nullable Bytes flushedAhead(long main, int sub) {
    @Nullable Bytes[] found = new Bytes[1];
    records.read(new long[] {main}, new int[] {sub}, 1, found);
    return found[0];
  }

  /** The number of changes and reads of records so far. */
  @OnLane("any")
  long work() {
    return puts.sum() + deletions.sum() + fetches.sum();
  }

  /** Reports the key space's operation counters. */
  @OnLane("any")
  void collect(MetricSink sink) {
    sink.counter("etcd_mvcc_put_total", "Puts that this member has applied.").add(puts.sum());
    sink.counter("etcd_mvcc_delete_total", "Deletes that this member has applied.")
        .add(deletions.sum());
    sink.gauge(
            "etcd_debugging_mvcc_total_put_size_in_bytes",
            "Bytes of keys and values in the puts that this member has applied.")
        .add(putBytes.sum());
  }

  /** Creates response headers for a revision. */
  @FunctionalInterface
  interface HeaderSource {
    ResponseHeader of(long revision);
  }
}
