// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.range;

import io.cairn.internal.Scale;
import io.cairn.kernel.index.IndexCursor;
import io.cairn.kernel.index.IndexReader;
import io.cairn.kernel.index.KeyRecord;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.RangeRequest.SortOrder;
import io.cairn.spi.store.RangeRequest.SortTarget;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.ResponseHeader;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.WireCursor;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Executes one range request on one state of the index.
 *
 * <p>etcd reads everything and then filters, sorts and limits. This class filters, sorts and limits
 * on the columns of the index, and then fetches only the records that it returns. If a request is
 * in key order and has no filters, the scan stops at the limit. The total number of keys is then
 * computed from the counts stored for each subtree.
 *
 * <p>Three quirks of etcd are kept. If a request has a limit, sort order NONE and a sort target
 * other than the key, only the first keys of the range are sorted. Keys-only responses come from
 * the index and so have no lease, unless the request sorts by value. The count ignores filters.
 */
@OnLane("owner")
public final class RangeReader {
  /**
   * The number of records that are fetched together as one chunk. The record source may abort the
   * read between chunks.
   */
  static final int CHUNK = 512;

  /** A chunk also ends once its records have this size. */
  private static final int CHUNK_BYTES = 1 << 20;

  /**
   * The number of bytes that a read may collect before it reports its memory use to the record
   * source.
   */
  private static final int UNREPORTED_BYTES_MAX = 64 << 10;

  /**
   * The memory overhead in bytes. {@code ROW_BYTES} applies to each row collected for sorting, and
   * {@code KEY_BYTES} to each key copied into a separate array.
   */
  private static final int ROW_BYTES = 48;

  private static final int KEY_BYTES = 80;

  /** The memory overhead of a row when sorting by value, excluding the record itself. */
  private static final int VALUE_ROW_BYTES = 120;

  private final IndexReader index;
  private final RangeRequest request;
  private final long revision;
  private final KeyRange range;
  private final long limit;
  private long count = -1;
  private long unreportedBytes;

  /**
   * Creates a reader for {@code revision}. The value {@link IndexReader#LATEST} selects the newest
   * revision. The revision must be at least the compact revision.
   */
  public RangeReader(IndexReader index, RangeRequest request, long revision) {
    this.index = index;
    this.request = request;
    this.revision = revision;
    this.range = request.range();
    this.limit = request.limit() > 0 ? request.limit() : Long.MAX_VALUE;
  }

  /**
   * Rejects a revision that is in the future or has been compacted. Revision 0 means the latest
   * revision. A negative revision has no special meaning in a transaction, so it can be rejected as
   * compacted. etcd has the same quirk.
   */
  public static void checkTxnRevision(long revision, long newest, long compactRevision) {
    if (revision > newest) {
      throw new StoreException(new Reason.FutureRevision());
    }
    if (revision != 0 && revision < compactRevision) {
      throw new StoreException(new Reason.Compacted(compactRevision));
    }
  }

  /** The number of keys in the range, regardless of limit and filters. */
  public long count() {
    if (count < 0) {
      count =
          range.isSingle()
              ? index.get(range.key(), revision) == null ? 0 : 1
              : index.count(range, revision);
    }
    return count;
  }

  /** An upper bound on the number of keys that the read has to visit. */
  public long keysMax() {
    if (request.countOnly()) {
      return 0;
    }
    return inKeyOrder() && !request.isFiltered() ? Math.min(limit, count()) : count();
  }

  /** Executes the range request. Returns null if {@code source} aborted the read. */
  public @Nullable RangeResult read(ResponseHeader header, RecordSource source) {
    if (request.countOnly()) {
      return new RangeResult(header, List.of(), false, count());
    }
    if (range.isSingle() && !request.isFiltered() && !keysOnlyFromIndex()) {
      return readSingle(header, source);
    }
    if (inKeyOrder()) {
      return readInKeyOrder(header, source);
    }
    return readSorted(header, source);
  }

  /**
   * Reads keys in key order, without filters, until it reaches the request's limit or has collected
   * {@code bytesMin} bytes. The result says whether more keys follow, but does not count the keys
   * of the range.
   *
   * @return null if {@code source} aborted the read
   */
  public @Nullable RangeResult readPart(ResponseHeader header, RecordSource source, long bytesMin) {
    Collector out = new Collector(source, (int) Math.min(limit, Scale.count(CHUNK)));
    IndexCursor cursor = index.scan(range, revision);
    boolean more = cursor.next();
    while (more && out.size < limit && out.bytes < bytesMin) {
      if (!out.add(cursor)) {
        return null;
      }
      more = cursor.next();
    }
    return out.flush() ? new RangeResult(header, out.kvs, more, 0) : null;
  }

  /**
   * Reads the first keys of a range in key order, without filters. The read stops at the limit, or
   * once it has collected {@code bytesMin} bytes. It neither counts the keys of the range nor
   * checks whether more keys follow.
   *
   * @return null if {@code source} aborted the read
   */
  public @Nullable List<Bytes> readSome(RecordSource source, long bytesMin) {
    Collector out = new Collector(source, (int) Math.min(limit, Scale.count(CHUNK)));
    IndexCursor cursor = index.scan(range, revision);

    while (out.size < limit && out.bytes < bytesMin && cursor.next()) {
      if (!out.add(cursor)) {
        return null;
      }
    }
    return out.flush() ? out.kvs : null;
  }

  /**
   * The size of the key-values as fields of a response, in key order without filters. No record is
   * read.
   */
  public long fieldBytes() {
    long bytes = 0;
    IndexCursor cursor = index.scan(range, revision);
    for (long keys = 0; keys < limit && cursor.next(); keys++) {
      int length = cursor.recordLength(!request.keysOnly());
      bytes += 1 + WireCursor.varintSize(length) + length;
    }
    return bytes;
  }

  private @Nullable RangeResult readSingle(ResponseHeader header, RecordSource source) {
    KeyRecord key = index.get(range.key(), revision);
    if (key == null) {
      return new RangeResult(header, List.of(), false, 0);
    }
    @Nullable Bytes[] records = new Bytes[1];
    if (!source.fetch(new long[] {key.modRevision()}, new int[] {key.sub()}, 1, records)) {
      return null;
    }
    Bytes record = records[0];
    return record == null || !source.gathered(RecordSource.RECORD_BYTES + record.length())
        ? null
        : new RangeResult(
            header,
            List.of(request.keysOnly() ? KeyValueFormat.withoutValue(record) : record),
            false,
            1);
  }

  private @Nullable RangeResult readInKeyOrder(ResponseHeader header, RecordSource source) {
    Collector out = new Collector(source, (int) Math.min(keysMax(), 1 << 20));
    IndexCursor cursor = index.scan(range, revision);
    boolean filtered = request.isFiltered();
    boolean more = !filtered && count() > limit;
    // Without filters, the number of matching keys is known in advance. Stopping at that number
    // avoids scanning deleted keys at the end of the range.
    long wanted = filtered ? limit : Math.min(limit, count());
    while (out.size < wanted && cursor.next()) {
      if (!filtered || passes(cursor)) {
        if (!out.add(cursor)) {
          return null;
        }
      }
    }
    while (filtered && !more && out.size == limit && cursor.next()) {
      more = passes(cursor);
    }
    return out.flush() ? new RangeResult(header, out.kvs, more, count()) : null;
  }

  private @Nullable RangeResult readSorted(ResponseHeader header, RecordSource source) {
    List<Row> rows = candidates(source);
    if (rows == null) {
      return null;
    }
    if (request.target() == SortTarget.VALUE) {
      return readSortedByValue(header, source, rows);
    }
    if (request.target() == SortTarget.KEY) {
      Collections.reverse(rows);
    } else {
      rows.sort(directed(Comparator.comparingLong(this::column)));
    }
    boolean more = rows.size() > limit;
    Collector out = new Collector(source, (int) Math.min(rows.size(), limit));
    for (Row row : more ? rows.subList(0, (int) limit) : rows) {
      if (!out.add(row)) {
        return null;
      }
    }
    return out.flush() ? new RangeResult(header, out.kvs, more, count()) : null;
  }

  /**
   * Collects the rows that may be in the sorted result. Unless the request sorts by value, the
   * memory depends on the limit, not on the size of the range.
   *
   * @return null if {@code source} aborted the read
   */
  private @Nullable List<Row> candidates(RecordSource source) {
    // One row beyond the limit shows that the range has more keys.
    long needed = Math.min(limit, Integer.MAX_VALUE) + 1;
    boolean onlyFirst = request.order() == SortOrder.NONE && !request.isFiltered();
    List<Row> rows = new ArrayList<>();
    long heldBytes = 0;
    long reservedBytes = 0;
    IndexCursor cursor = index.scan(range, revision);
    while ((!onlyFirst || rows.size() < needed) && cursor.next()) {
      if (!passes(cursor)) {
        continue;
      }
      if (rows.size() == 2 * needed && request.target() != SortTarget.VALUE) {
        heldBytes -= dropWorseHalf(rows);
      }
      Row row = Row.of(cursor, keysOnlyFromIndex());
      rows.add(row);
      heldBytes += row.bytes();
      if (heldBytes > reservedBytes && !gather(source, heldBytes - reservedBytes)) {
        return null;
      }
      reservedBytes = Math.max(reservedBytes, heldBytes);
    }
    return rows;
  }

  /**
   * Removes the half of the rows that sorts last, and returns its size in bytes. Equal rows stay in
   * key order.
   */
  private long dropWorseHalf(List<Row> rows) {
    List<Row> worse;
    if (request.target() == SortTarget.KEY) {
      worse = rows.subList(0, rows.size() / 2); // The requested order is descending.
    } else {
      rows.sort(directed(Comparator.comparingLong(this::column)));
      worse = rows.subList(rows.size() / 2, rows.size());
    }
    long bytes = 0;
    for (Row row : worse) {
      bytes += row.bytes();
    }
    worse.clear();
    return bytes;
  }

  private @Nullable RangeResult readSortedByValue(
      ResponseHeader header, RecordSource source, List<Row> rows) {
    Collector all = new Collector(source, rows.size());
    for (Row row : rows) {
      if (!gather(source, VALUE_ROW_BYTES) || !all.add(row)) {
        return null;
      }
    }
    if (!all.flush()) {
      return null;
    }
    List<ValueRow> order = new ArrayList<>(all.kvs.size());
    all.kvs.forEach(kv -> order.add(ValueRow.of(kv)));
    order.sort(directed(Comparator.<ValueRow>naturalOrder()));
    boolean more = order.size() > limit;
    List<Bytes> kvs = new ArrayList<>();
    for (ValueRow row : more ? order.subList(0, (int) limit) : order) {
      Bytes kv = row.keyValue();
      kvs.add(request.keysOnly() ? KeyValueFormat.withoutValue(kv) : kv);
    }
    return new RangeResult(header, kvs, more, count());
  }

  /**
   * Accounts for {@code bytes} more bytes of keys and rows, and periodically reports this memory
   * use to {@code source}. Returns false if the source denies the memory.
   */
  private boolean gather(RecordSource source, long bytes) {
    unreportedBytes += bytes;
    if (unreportedBytes < UNREPORTED_BYTES_MAX) {
      return true;
    }
    long gathered = unreportedBytes;
    unreportedBytes = 0;
    return source.gathered(gathered);
  }

  private boolean inKeyOrder() {
    return request.target() == SortTarget.KEY && request.order() != SortOrder.DESCEND;
  }

  private boolean keysOnlyFromIndex() {
    return request.keysOnly() && request.target() != SortTarget.VALUE;
  }

  private boolean passes(IndexCursor cursor) {
    return (request.maxModRevision() == 0 || cursor.modRevision() <= request.maxModRevision())
        && (request.minModRevision() == 0 || cursor.modRevision() >= request.minModRevision())
        && (request.maxCreateRevision() == 0
            || cursor.createRevision() <= request.maxCreateRevision())
        && (request.minCreateRevision() == 0
            || cursor.createRevision() >= request.minCreateRevision());
  }

  private long column(Row row) {
    return switch (request.target()) {
      case VERSION -> row.version();
      case CREATE -> row.create();
      case MOD -> row.main();
      // KEY and VALUE have no numeric sort key, and a request with UNKNOWN has already been
      // refused.
      case KEY, VALUE, UNKNOWN -> 0;
    };
  }

  private <T> Comparator<T> directed(Comparator<T> ascending) {
    return request.order() == SortOrder.DESCEND ? ascending.reversed() : ascending;
  }

  private static Bytes withoutRecord(Bytes key, long create, long main, long version) {
    return KeyValueFormat.encode(new KeyValue(key, create, main, version, Bytes.EMPTY, 0));
  }

  /** A key that is collected for sorting. */
  private record Row(long create, long main, int sub, long version, int length, Bytes key) {
    static Row of(IndexCursor cursor, boolean withKey) {
      return new Row(
          cursor.createRevision(),
          cursor.modRevision(),
          cursor.sub(),
          cursor.version(),
          cursor.recordLength(true),
          withKey ? cursor.key() : Bytes.EMPTY);
    }

    int bytes() {
      return key.isEmpty() ? ROW_BYTES : ROW_BYTES + KEY_BYTES + key.length();
    }
  }

  /**
   * A record that is sorted by its value.
   *
   * @param head the value's first eight bytes, which often decide without a visit to the record
   */
  private record ValueRow(long head, Bytes value, Bytes keyValue) implements Comparable<ValueRow> {
    static ValueRow of(Bytes keyValue) {
      Bytes value = KeyValueFormat.decode(keyValue).value();
      long head = 0;
      for (int i = 0; i < Long.BYTES; i++) {
        head = head << Byte.SIZE | (i < value.length() ? value.byteAt(i) & 0xff : 0);
      }
      return new ValueRow(head, value, keyValue);
    }

    @Override
    public int compareTo(ValueRow other) {
      return head != other.head
          ? Long.compareUnsigned(head, other.head)
          : value.compareTo(other.value);
    }
  }

  /** Collects the response, fetching records in chunks. */
  private final class Collector {
    private final RecordSource source;
    private final List<Bytes> kvs;
    private final boolean fromIndex = keysOnlyFromIndex();
    private final long[] mains;
    private final int[] subs;
    private final @Nullable Bytes[] records;

    private long pendingBytes;

    private int pending;
    private long size;
    private long bytes;

    Collector(RecordSource source, int expected) {
      this.source = source;
      int chunk = fromIndex ? 0 : Math.max(1, Math.min(Scale.count(CHUNK), expected));
      this.kvs = new ArrayList<>(expected);
      this.mains = new long[chunk];
      this.subs = new int[chunk];
      this.records = new Bytes[chunk];
    }

    boolean add(IndexCursor cursor) {
      if (!fromIndex) {
        return add(cursor.modRevision(), cursor.sub(), cursor.recordLength(true));
      }
      return addFromIndex(
          cursor.key(), cursor.createRevision(), cursor.modRevision(), cursor.version());
    }

    boolean add(Row row) {
      if (!fromIndex) {
        return add(row.main(), row.sub(), row.length());
      }
      return addFromIndex(row.key(), row.create(), row.main(), row.version());
    }

    private boolean addFromIndex(Bytes key, long create, long main, long version) {
      size++;
      Bytes kv = withoutRecord(key, create, main, version);
      kvs.add(kv);
      bytes += kv.length();
      return gather(source, KEY_BYTES + key.length());
    }

    private boolean add(long main, int sub, int length) {
      bytes += length;
      pendingBytes += RecordSource.RECORD_BYTES + length;
      mains[pending] = main;
      subs[pending] = sub;
      pending++;
      size++;
      return (pending < mains.length && pendingBytes < Scale.bytes(CHUNK_BYTES)) || flush();
    }

    /** Fetches the pending records. Returns false if the record source aborted the read. */
    boolean flush() {
      if (pending == 0) {
        return true;
      }
      if (!source.gathered(pendingBytes) || !source.fetch(mains, subs, pending, records)) {
        return false;
      }
      for (int i = 0; i < pending; i++) {
        Bytes record = records[i];
        if (record == null) {
          return false;
        }
        kvs.add(record);

        records[i] = null;
      }
      pending = 0;
      pendingBytes = 0;
      return true;
    }
  }
}
