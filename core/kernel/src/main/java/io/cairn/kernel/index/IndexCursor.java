// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

import io.cairn.internal.InvariantViolation;
import io.cairn.kernel.records.RevisionKey;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import org.jspecify.annotations.Nullable;

/**
 * Walks the keys of a range in ascending order, as they were at a revision.
 *
 * <p>A new cursor is positioned before the first key, which takes O(log n). A step allocates
 * nothing; key bytes are built only when {@link #key} is called. A cursor need not be closed.
 *
 * <p><b>Threads.</b> A cursor belongs to one caller. <b>Ownership.</b> A cursor from a view is
 * valid until the view is closed. A cursor from the writer is valid until the writer's next change.
 */
@OnLane("owner")
public final class IndexCursor {

  private static final int DEPTH_MAX = 64;

  private final PageSlab slab;
  private final KeyRange range;
  private final RevisionCodes codes;
  private final boolean isLatest;

  /** The code of the revision that is read. {@link #create} and {@link #main} are codes too. */
  private final long visible;

  private final int keyFrom;
  private final int[] path = new int[DEPTH_MAX];
  private final int[] slot = new int[DEPTH_MAX];
  private int depth;

  private PageMemory memory;
  private long base;
  private int page;
  private int index;
  private int end;

  private long create;
  private long main;
  private int sub;
  private long version;

  /** The {@link RecordSize} of the older record that was read, or -1 for the newest record. */
  private long olderSize = -1;

  IndexCursor(PageSlab slab, int root, RevisionCodes codes, KeyRange range, long revision) {
    this(slab, root, codes, range, revision, 0);
  }

  /** A cursor whose {@link #key} omits the first {@code keyFrom} bytes. */
  IndexCursor(
      PageSlab slab, int root, RevisionCodes codes, KeyRange range, long revision, int keyFrom) {
    this.slab = slab;
    this.range = range;
    this.codes = codes;
    this.isLatest = revision == IndexReader.LATEST;
    this.visible = codes.code(revision);
    this.keyFrom = keyFrom;
    this.page = root;
    this.memory = slab.memory(root);
    this.base = PageSlab.base(root);
    if (range.isVoid()) {
      return;
    }
    Bytes from = range.key();
    while (Page.isInner(memory, base)) {
      path[depth] = page;
      slot[depth] =
          PageKeys.findChild(slab, memory, base, from.array(), from.offset(), from.length());
      enter(Page.child(memory, Page.row(memory, base, slot[depth])));
      depth++;
    }
    int found = PageKeys.find(slab, memory, base, from.array(), from.offset(), from.length());
    index = (found >= 0 ? found : -found - 1) - 1;
    end = range.isSingle() ? (found >= 0 ? found + 1 : 0) : endOfLeaf();
  }

  /**
   * Advances to the next key that existed at the cursor's revision. Returns false at the end of the
   * range.
   */
  public boolean next() {
    while (nextRow(isLatest)) {
      if (read(Page.row(memory, base, index))) {
        return true;
      }
    }
    return false;
  }

  /**
   * Advances to the next key in the index, even if that key did not exist at the cursor's revision.
   */
  public boolean nextRow() {
    return nextRow(false);
  }

  /**
   * Goes to the next key that has records.
   *
   * @param livingOnly whether to skip pages that have only deleted keys. Such pages are common when
   *     clients delete keys in order, as in a queue
   */
  private boolean nextRow(boolean livingOnly) {
    while (true) {
      if (++index < end) {
        return true;
      }
      if (end < Page.count(memory, base)
          || range.isSingle()
          || range.isVoid()
          || !nextLeaf(livingOnly)) {
        index = end;
        return false;
      }
    }
  }

  /** Returns the code of the revision at which the current key was last put or deleted. */
  long newestChange() {
    return Page.mod(memory, base, Page.row(memory, base, index));
  }

  /** Returns the record of the current key's last put or deletion. */
  RevisionKey newestRecord() {
    long row = Page.row(memory, base, index);
    return new RevisionKey(
        newestChange(), Page.sub(memory, base, row), Page.version(memory, base, row) == 0);
  }

  /** Returns the chain in {@link HistoryPages} that holds the current key's older changes. */
  int history() {
    return Page.link(memory, base, Page.row(memory, base, index));
  }

  /** Returns the current key's only older change, if it is folded into the row. */
  @Nullable DeletedPut deletedPut() {
    return DeletedPut.of(memory, base, Page.row(memory, base, index));
  }

  private boolean read(long row) {
    main = Page.mod(memory, base, row);
    version = Page.version(memory, base, row);
    if (main <= visible) {
      if (version == 0) {
        return false;
      }
      create = Page.create(memory, base, row);
      sub = Page.sub(memory, base, row);
      olderSize = -1;
      return true;
    }
    DeletedPut put = deletedPut();
    if (put != null) {
      version = put.record().version();
      main = put.record().modRevision();
      create = put.record().createRevision();
      sub = put.record().sub();
      olderSize = put.size();
      return main <= visible;
    }
    int id = HistoryPages.seek(slab, Page.link(memory, base, row), visible);
    if (id == 0) {
      return false;
    }
    version = HistoryPages.version(slab, id);
    main = HistoryPages.main(slab, id);
    create = HistoryPages.create(slab, id);
    sub = HistoryPages.sub(slab, id);
    olderSize = HistoryPages.size(slab, id);
    return version != 0;
  }

  private boolean nextLeaf(boolean livingOnly) {
    while (depth > 0) {
      depth--;
      enter(path[depth]);
      if (enterChild(slot[depth] + 1, livingOnly)) {
        while (Page.isInner(memory, base)) {
          path[depth] = page;
          InvariantViolation.check(enterChild(0, livingOnly), "an inner page has children");
        }
        index = -1;
        end = endOfLeaf();
        return true;
      }
    }
    return false;
  }

  /**
   * Descends to the first child at or after {@code from}. Returns false if the page has no more
   * children.
   */
  private boolean enterChild(int from, boolean livingOnly) {
    int count = Page.count(memory, base);
    for (int child = from; child < count; child++) {
      long row = Page.row(memory, base, child);
      if (!livingOnly || Page.childAlive(memory, row) > 0) {
        slot[depth++] = child;
        enter(Page.child(memory, row));
        return true;
      }
    }
    return false;
  }

  private void enter(int child) {
    page = child;
    memory = slab.memory(child);
    base = PageSlab.base(child);
  }

  private int endOfLeaf() {
    if (range.isOpenEnded()) {
      return Page.count(memory, base);
    }
    Bytes to = range.end();
    int found = PageKeys.find(slab, memory, base, to.array(), to.offset(), to.length());
    return found >= 0 ? found : -found - 1;
  }

  /** The current key, in a new array. */
  public Bytes key() {
    byte[] key = Tree.key(slab, page, index);
    return Bytes.of(key, keyFrom, key.length - keyFrom);
  }

  /** The revision of the put that created the key, or recreated it after its last deletion. */
  public long createRevision() {
    return codes.revision(create);
  }

  /** The revision of the put that wrote the key's value. */
  public long modRevision() {
    return codes.revision(main);
  }

  /**
   * Returns the sub revision of the put that wrote the key's value, that is, the put's position
   * within its revision.
   */
  public int sub() {
    return sub;
  }

  /** The lease that the key is attached to in the newest state, 0 for none. */
  public long lease() {
    return Page.lease(memory, base, Page.row(memory, base, index));
  }

  /** The number of puts since the key was created or last recreated. */
  public long version() {
    return version;
  }

  /** The length of the key's value. */
  public int valueLength() {
    return RecordSize.valueLength(size());
  }

  /** The length of the key's encoded record, with or without its value and lease. */
  public int recordLength(boolean withValue) {
    return RecordSize.encodedLength(
        withValue ? size() : 0, keyLength(), createRevision(), modRevision(), version);
  }

  /** Receives a put or a deletion. */
  @FunctionalInterface
  public interface ChangeVisitor {
    void visit(long revision, boolean isDeletion);
  }

  /** Visits all records of the current key, newest first. */
  public void forEachChange(ChangeVisitor visitor) {
    visitor.visit(
        codes.revision(newestChange()),
        Page.version(memory, base, Page.row(memory, base, index)) == 0);
    DeletedPut put = deletedPut();
    if (put != null) {
      visitor.visit(codes.revision(put.record().modRevision()), false);
    }
    for (int id = history(); id != 0; id = HistoryPages.link(slab, id)) {
      visitor.visit(
          codes.revision(HistoryPages.main(slab, id)), HistoryPages.version(slab, id) == 0);
    }
  }

  /** Measures all records of the current key, regardless of the cursor's revision. */
  public KeyFootprint footprint() {
    long row = Page.row(memory, base, index);
    long keyLength = keyLength();
    boolean exists = Page.version(memory, base, row) != 0;
    long records = exists ? 0 : 1;
    long valueBytes = 0;
    if (Page.isFolded(memory, base, row)) {
      records++;
      valueBytes += Page.valueLength(memory, base, row);
    }
    for (int id = history(); id != 0; id = HistoryPages.link(slab, id)) {
      records++;
      valueBytes += RecordSize.valueLength(HistoryPages.size(slab, id));
    }
    return new KeyFootprint(
        exists ? keyLength + Page.valueLength(memory, base, row) : 0,
        records,
        records * keyLength + valueBytes);
  }

  /** What the records of the current key count toward the size of the store. */
  public long recordBytes() {
    long row = Page.row(memory, base, index);
    int keyLength = keyLength();
    boolean holdsPut = Page.version(memory, base, row) != 0 || Page.isFolded(memory, base, row);
    long bytes = holdsPut ? RecordSize.counted(keyLength, Page.valueLength(memory, base, row)) : 0;
    for (int id = history(); id != 0; id = HistoryPages.link(slab, id)) {
      bytes += RecordSize.counted(keyLength, slab, id);
    }
    return bytes;
  }

  /** Counts all records of the current key. */
  void addTo(RecordCounts counts) {
    long row = Page.row(memory, base, index);
    long deletions = Page.version(memory, base, row) == 0 ? 1 : 0;
    long records = Page.isFolded(memory, base, row) ? 2 : 1;
    for (int id = history(); id != 0; id = HistoryPages.link(slab, id)) {
      records++;
      deletions += HistoryPages.version(slab, id) == 0 ? 1 : 0;
    }
    counts.addPuts(records - deletions, recordBytes());
    counts.addDeletions(deletions, keyLength());
  }

  private long size() {
    return olderSize < 0 ? Page.recordSize(memory, base, Page.row(memory, base, index)) : olderSize;
  }

  /** The length of the current key. */
  public int keyLength() {
    long row = Page.row(memory, base, index);
    return Page.prefixLength(memory, base)
        + PageKeys.suffixLength(memory, row)
        + PageKeys.tailLength(memory, base, row);
  }
}
