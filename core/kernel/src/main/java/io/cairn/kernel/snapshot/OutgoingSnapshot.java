// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.snapshot;

import io.cairn.internal.Scale;
import io.cairn.kernel.cluster.MemberRegistry;
import io.cairn.kernel.records.RecordFormat;
import io.cairn.kernel.records.RevisionKey;
import io.cairn.kernel.state.StateStore;
import io.cairn.kernel.state.StoredNumbers;
import io.cairn.kernel.state.Tables;
import io.cairn.spi.consensus.AppliedPoint;
import io.cairn.spi.consensus.SnapshotSource;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends a snapshot of this member's state.
 *
 * <table>
 *   <caption>The stages of a transfer</caption>
 *   <tr><th>stage</th><th>reads</th><th>finishes when</th></tr>
 *   <tr><td>begin</td><td>the stored indexes and revisions</td><td>one part is made</td></tr>
 *   <tr><td>chasing</td><td>the unsent records, from a new view for each part</td><td>the remaining
 * records do not fill a part. The last view, called the cut, stays open for the later
 * stages</td></tr>
 *   <tr><td>survivors</td><td>all records of the cut</td><td>all are hashed. This stage is skipped
 * if no record has been removed since sending began</td></tr>
 *   <tr><td>tables</td><td>the small tables of the cut</td><td>all are sent</td></tr>
 *   <tr><td>end</td><td>the stored indexes and revisions of the cut</td><td>one part is
 *   made</td></tr>
 * </table>
 */
@OnLane("owner")
final class OutgoingSnapshot implements SnapshotSource {
  /**
   * The size of a snapshot part. Large parts would fill the young generation: with parts of a
   * megabyte, the sender runs a full garbage collection several times a second.
   */
  static final int PART_BYTES = 256 << 10;

  /**
   * How many bytes of records to read per snapshot part in the survivors stage. This stage only
   * lists the records that survived compaction, so the part itself is much smaller.
   */
  private static final long SCAN_BYTES = 4 << 20;

  private static final RecordFormat RECORDS = new RecordFormat(Tables.REVISIONS);
  private static final List<Table> SMALL_TABLES =
      Tables.ALL.stream().filter(table -> !table.equals(Tables.REVISIONS)).toList();

  private enum Stage {
    BEGIN,
    CHASING,
    SURVIVORS,
    TABLES,
    END,
    DONE
  }

  private final StateStore store;
  private final long cluster;
  private final long self;
  private final int partBytes;
  private final @Nullable ResumePoint wanted;
  private final Consumer<StorageException.Damaged> whenDamaged;
  private final Consumer<OutgoingSnapshot> closed;

  private Stage stage = Stage.BEGIN;
  private @Nullable StoredNumbers atBegin;
  private boolean resumed;

  private final ConvergenceMonitor convergenceMonitor = new ConvergenceMonitor();

  /**
   * The key of the last record sent in the chasing stage, or empty if no record has been sent yet.
   */
  private Bytes last = Bytes.EMPTY;

  // The checksum of all records sent so far. In the survivors stage, this field instead holds the
  // checksum of the records in the final view (the cut).
  private ContentCheck check = new ContentCheck();

  // The final view of the engine, which determines the snapshot's state. This view is called the
  // cut.
  private @Nullable StorageView cut;
  private @Nullable StoredNumbers numbers;
  private @Nullable AppliedPoint point;

  /**
   * The cursor of the current stage. It reads first the records that survived compaction, and then
   * the small tables.
   */
  private @Nullable Cursor entries;

  /**
   * Compaction may remove records from this member after they have been sent. This key is the
   * exclusive upper bound of the range in which that may have happened.
   */
  private Bytes survivorsEnd = Bytes.EMPTY;

  private int table;

  /**
   * Starts a transfer.
   *
   * @param store the store that holds the state to send
   * @param wanted where the receiver asks to resume, null for the beginning
   * @param whenDamaged is notified of a damaged record before {@link #next} throws. A leader that
   *     cannot send a snapshot must step down
   * @param closed called when the transfer is closed, possibly several times
   */
  OutgoingSnapshot(
      StateStore store,
      long cluster,
      long self,
      int partBytes,
      @Nullable ResumePoint wanted,
      Consumer<StorageException.Damaged> whenDamaged,
      Consumer<OutgoingSnapshot> closed) {
    this.store = store;
    this.cluster = cluster;
    this.self = self;
    this.partBytes = partBytes;
    this.wanted = wanted;
    this.whenDamaged = whenDamaged;
    this.closed = closed;
  }

  @Override
  public @Nullable Bytes next() {
    try {
      return switch (stage) {
        case BEGIN -> begin();
        case CHASING -> chase();
        case SURVIVORS -> survivors();
        case TABLES -> table();
        case END -> end();
        case DONE -> null;
      };
    } catch (StorageException.Damaged damage) {
      whenDamaged.accept(damage);
      throw damage;
    }
  }

  @Override
  public boolean fallsBehind() {
    return convergenceMonitor.fallsBehind();
  }

  @Override
  public AppliedPoint point() {
    if (stage != Stage.DONE || point == null) {
      throw new IllegalStateException(
          "the position of an outgoing snapshot is not known before its last part");
    }
    return point;
  }

  @Override
  public void close() {
    closeEntries();
    StorageView open = cut;
    cut = null;
    stage = Stage.DONE;
    if (open != null) {
      open.close();
    }
    closed.accept(this);
  }

  private Bytes begin() {
    try (StorageView view = view()) {
      StoredNumbers now = StoredNumbers.of(view);
      atBegin = now;
      ResumePoint from = wanted;
      resumed = from != null && from.fits(cluster, self, now);
      if (from != null && resumed) {
        last = from.last();
      }
      convergenceMonitor.begin(now.revision());
    }
    stage = Stage.CHASING;
    return new PartFormat.Begin(cluster, self, resumed ? last : null).encode();
  }

  private Bytes chase() {
    Bytes before = last;
    StorageView view = view();
    boolean keep = false;
    try {
      StoredNumbers now = StoredNumbers.of(view);
      PartWriter part =
          new PartWriter(PartFormat.RECORDS, partBytes)
              .add(now.compactRevision())
              .add(now.revision());
      PartFormat.Keys keys = new PartFormat.Keys();
      // Stop at the revision that the engine has stored as its current one. Any later records
      // belong to a log entry that is only partly flushed.
      Bytes end = RevisionKey.firstOf(now.revision() + 1);
      boolean more = false;
      try (Cursor records = view.scan(Tables.REVISIONS, keyAfter(last), end)) {
        while (!more && records.next()) {
          Bytes key = records.key();
          Bytes record = RECORDS.open(key, records.value());
          keys.write(part, RevisionKey.parse(key));
          part.add(record);
          check.add(key, record);
          last = key;
          more = part.length() >= partBytes;
        }
      }
      if (!more) {
        keep = true;
        cut(view, now, before);
      } else {
        convergenceMonitor.sent(part.length(), RevisionKey.parse(last).main());
      }
      return part.finish();
    } finally {
      if (!keep) {
        view.close();
      }
    }
  }

  /**
   * Keeps {@code view} as the final view (the cut), which determines the snapshot's state. The
   * records up to {@code at} have been sent.
   */
  private void cut(StorageView view, StoredNumbers now, Bytes at) {
    cut = view;
    numbers = now;
    point =
        new AppliedPoint(
            now.appliedIndex(), now.appliedTerm(), MemberRegistry.read(view).configuration());
    StoredNumbers first = Objects.requireNonNull(atBegin);
    boolean untouched =
        now.compactRevision() < 0
            || (now.compactRevision() == first.compactRevision() && first.isFreed());
    if (!resumed && (at.isEmpty() || untouched)) {
      stage = Stage.TABLES;
      return;
    }
    Bytes floorEnd = RevisionKey.firstOf(now.compactRevision() + 1);
    Bytes sentEnd = keyAfter(at);
    survivorsEnd = sentEnd.compareTo(floorEnd) < 0 ? sentEnd : floorEnd;
    check = new ContentCheck();
    entries = view.scan(Tables.REVISIONS, Bytes.EMPTY, RevisionKey.firstOf(now.revision() + 1));
    stage = Stage.SURVIVORS;
  }

  private Bytes survivors() {
    Cursor records = Objects.requireNonNull(entries);
    PartWriter listed = new PartWriter(PartFormat.SURVIVORS);
    PartFormat.Keys keys = new PartFormat.Keys();
    boolean more = true;
    for (long scanned = 0;
        more && scanned < Scale.bytes(SCAN_BYTES) && listed.length() < partBytes; ) {
      more = records.next();
      if (more) {
        Bytes key = records.key();
        Bytes record = RECORDS.open(key, records.value());
        check.add(key, record);
        scanned += key.length() + record.length();
        if (key.compareTo(survivorsEnd) < 0) {
          keys.write(listed, RevisionKey.parse(key));
        }
      }
    }
    if (!more) {
      closeEntries();
      stage = Stage.TABLES;
    }
    return new PartWriter(PartFormat.SURVIVORS)
        .add(survivorsEnd)
        .add(more ? 0 : 1)
        .add(listed.content())
        .finish();
  }

  private Bytes table() {
    Cursor from = entries;
    if (from == null) {
      from = Objects.requireNonNull(cut).scan(SMALL_TABLES.get(table), Bytes.EMPTY, Bytes.EMPTY);
      entries = from;
    }
    PartWriter part =
        new PartWriter(PartFormat.TABLE, partBytes).add(Bytes.utf8(SMALL_TABLES.get(table).name()));
    while (part.length() < partBytes) {
      if (!from.next()) {
        closeEntries();
        table++;
        stage = table == SMALL_TABLES.size() ? Stage.END : Stage.TABLES;
        break;
      }
      part.add(from.key()).add(from.value());
    }
    return part.finish();
  }

  private Bytes end() {
    PartFormat.End end =
        new PartFormat.End(Objects.requireNonNull(numbers), check.count(), check.hash());
    close();
    return end.encode();
  }

  private StorageView view() {
    StorageView view = store.tryView();
    if (view == null) {
      throw new IllegalStateException("the store was replaced while its snapshot was being sent");
    }
    return view;
  }

  private void closeEntries() {
    Cursor open = entries;
    entries = null;
    if (open != null) {
      open.close();
    }
  }

  /** The smallest key after {@code key}. */
  static Bytes keyAfter(Bytes key) {
    return key.isEmpty() ? key : key.successor();
  }
}
