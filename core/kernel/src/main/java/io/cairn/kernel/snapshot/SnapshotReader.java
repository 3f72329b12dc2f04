// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.snapshot;

import io.cairn.kernel.records.RevisionKey;
import io.cairn.kernel.state.StoredNumbers;
import io.cairn.kernel.state.Tables;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.WireCursor;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads a stored snapshot without an engine. The reader must skip any records that were compacted
 * away during the transfer. The snapshot lists the surviving records, but this list comes after the
 * records themselves. The reader therefore reads at two positions at once: in the records, and in
 * the parts that follow them.
 *
 * <p><b>Failure.</b> Methods throw {@link IllegalArgumentException} if the parts are malformed.
 */
@OnLane("caller")
public final class SnapshotReader {
  /** A sequence of snapshot parts. */
  @FunctionalInterface
  public interface Parts {
    /** Returns the next snapshot part, or null after the last one. */
    @Nullable Bytes next() throws IOException;
  }

  private final Parts recordParts;
  private final Parts laterParts;
  private final ContentCheck check = new ContentCheck();

  private WireCursor records = new WireCursor(Bytes.EMPTY);
  private PartFormat.Keys recordKeys = new PartFormat.Keys();
  private RevisionKey at = new RevisionKey(0, 0, false);
  private Bytes record = Bytes.EMPTY;

  /**
   * A cursor over the part that was last read from {@link #laterParts}. The part's first field, its
   * kind, has already been consumed.
   */
  private WireCursor later = new WireCursor(Bytes.EMPTY);

  private long laterKind;

  /**
   * The snapshot contains a list of the records that survived compaction. The list covers only the
   * records before this key. Such a record is skipped unless it is on the list.
   */
  private Bytes survivorsEnd = Bytes.EMPTY;

  private WireCursor survivors = new WireCursor(Bytes.EMPTY);
  private PartFormat.Keys survivorKeys = new PartFormat.Keys();
  private @Nullable RevisionKey survivor;

  /**
   * Creates a reader over the parts of a stored snapshot.
   *
   * @param recordParts the parts for which {@link #isRecordPart} returns true
   * @param laterParts all other parts
   */
  public SnapshotReader(Parts recordParts, Parts laterParts) throws IOException {
    this.recordParts = recordParts;
    this.laterParts = laterParts;
    WireCursor begin = PartFormat.open(require(recordParts.next()));
    if (begin.varint() != PartFormat.BEGIN
        || PartFormat.Begin.decode(begin).resumeAfter() != null) {
      throw begin.malformed("the first part of the snapshot is missing");
    }
    nextLaterPart();
    nextSurvivor();
  }

  /**
   * Whether {@code part} holds records. The first part of a snapshot also counts as a record part.
   */
  public static boolean isRecordPart(Bytes part) {
    return part.byteAt(0) == PartFormat.BEGIN || part.byteAt(0) == PartFormat.RECORDS;
  }

  /** Returns the snapshot's applied index and revisions if {@code part} is its last part. */
  public static Optional<StoredNumbers> findEnd(Bytes part) {
    if (part.byteAt(0) != PartFormat.END) {
      return Optional.empty();
    }
    WireCursor end = PartFormat.open(part);
    var _ = end.varint();
    return Optional.of(PartFormat.End.decode(end).numbers());
  }

  /** Moves to the next record. Returns false after the last one. */
  public boolean next() throws IOException {
    while (records.hasMore() || nextRecordPart()) {
      at = recordKeys.read(records);
      record = records.bytes();
      Bytes key = at.encode();
      boolean survived = at.equals(survivor);
      if (survived) {
        nextSurvivor();
      }
      if (survived || key.compareTo(survivorsEnd) >= 0) {
        check.add(key, record);
        return true;
      }
    }
    return false;
  }

  /** The revision of the current record. */
  public RevisionKey at() {
    return at;
  }

  /** The content of the current record. */
  public Bytes record() {
    return record;
  }

  /**
   * Reads the parts that follow the last record, and compares the records with the sender's count
   * and hash.
   *
   * @param rows receives the rows of the small tables
   */
  public StoredNumbers finish(Consumer<Mutation.Put> rows) throws IOException {
    for (; laterKind == PartFormat.TABLE; nextLaterPart()) {
      String name = later.bytes().toUtf8();
      Table table =
          Tables.ALL.stream()
              .filter(known -> known.name().equals(name))
              .findFirst()
              .orElseThrow(() -> new IllegalArgumentException("the snapshot has an unknown table"));
      while (later.hasMore()) {
        rows.accept(new Mutation.Put(table, later.bytes(), later.bytes()));
      }
    }
    if (laterKind != PartFormat.END || survivor != null) {
      throw new IllegalArgumentException("the snapshot is incomplete");
    }
    PartFormat.End end = PartFormat.End.decode(later);
    if (check.count() != end.count() || check.hash() != end.hash()) {
      throw new IllegalArgumentException(
          ("the snapshot has %d records with hash %x, but the member that wrote it had %d with"
                  + " hash %x")
              .formatted(check.count(), check.hash(), end.count(), end.hash()));
    }
    return end.numbers();
  }

  /** Advances to the next snapshot part that contains a record. */
  private boolean nextRecordPart() throws IOException {
    for (Bytes part = recordParts.next(); part != null; part = recordParts.next()) {
      records = PartFormat.open(part);
      recordKeys = new PartFormat.Keys();
      if (records.varint() != PartFormat.RECORDS) {
        throw records.malformed("the parts of the snapshot are out of order");
      }
      // Skip two fields: the compact revision and the current revision of the sender's view. They
      // are needed only for resuming a transfer.
      var _ = records.varint();
      var _ = records.varint();
      if (records.hasMore()) {
        return true;
      }
    }
    return false;
  }

  private void nextSurvivor() throws IOException {
    while (!survivors.hasMore() && laterKind == PartFormat.SURVIVORS) {
      survivorsEnd = later.bytes();
      var _ = later.bool();
      survivors = new WireCursor(later.bytes());
      survivorKeys = new PartFormat.Keys();
      nextLaterPart();
    }
    survivor = survivors.hasMore() ? survivorKeys.read(survivors) : null;
  }

  private void nextLaterPart() throws IOException {
    later = PartFormat.open(require(laterParts.next()));
    laterKind = later.varint();
  }

  private static Bytes require(@Nullable Bytes part) {
    if (part == null) {
      throw new IllegalArgumentException("the snapshot is incomplete");
    }
    return part;
  }
}
