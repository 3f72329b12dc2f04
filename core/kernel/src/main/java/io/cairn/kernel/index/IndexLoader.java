// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

import io.cairn.internal.InvariantViolation;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * Bulk-loads an empty index from records in revision order, and packs its pages.
 *
 * <p>The revisions are divided among partitions, and one thread fills each partition. The records
 * of a partition come in revision order, and every revision of a partition is older than those of
 * the next partition. A partition sorts up to 65 536 records at a time by key and packs them into
 * leaves. Such a sorted sequence is called a <em>run</em>. {@link #finish} merges the runs of all
 * partitions, and frees their pages as it proceeds. So the heap does not grow with the number of
 * records.
 *
 * <p>Each run has its own copy of a key, so the runs of a long history can be many times as large
 * as the final index. When the runs exceed the limit of the index, {@link #isCrowded} returns true.
 * The caller then fills the remaining partitions one after the other, and calls {@link
 * Partition#consolidate} whenever {@code isCrowded} returns true again.
 *
 * <p><b>Threads.</b> Each partition belongs to one thread at a time; {@link #finish} comes after
 * the last {@link Partition#close} (with a happens-before edge) and belongs to the apply lane.
 */
@OnLane("owner")
public final class IndexLoader {

  private final KeyIndex index;
  private final PageSlab slab;
  private final TreeEditor editor;
  private final LeasedKeys leased;
  private final long batch;
  private final List<Partition> partitions = new ArrayList<>();

  /**
   * A pool of empty sort buffers. A partition borrows one buffer to collect its records. Closing
   * the partition returns the buffer to the pool.
   */
  private final Queue<LoadRun> spareRuns = new ConcurrentLinkedQueue<>();

  // The sorted runs should be merged once the index uses more than this many bytes. The field needs
  // no lock: it changes only while a single thread is loading, and any other readers start
  // afterwards.
  private long crowdedBytes;

  // Whether the sorted runs use too much memory. Any partition may set this flag after packing a
  // run, and all partitions poll it.
  private volatile boolean isCrowded;

  IndexLoader(
      KeyIndex index,
      PageSlab slab,
      TreeEditor editor,
      LeasedKeys leased,
      long batch,
      int partitionCount) {
    this.index = index;
    this.slab = slab;
    this.editor = editor;
    this.leased = leased;
    this.batch = batch;
    this.crowdedBytes = index.limitBytes();
    for (int i = 0; i < partitionCount; i++) {
      partitions.add(new Partition());
    }
  }

  /** Finds the main revisions of the records that will be loaded. */
  public interface Revisions {
    /** The first at or after {@code revision}, or the store's revision if there is none. */
    long firstFrom(long revision);

    /** The last before {@code revision}, or 0. */
    long lastBefore(long revision);
  }

  /**
   * Finds the distances that raises have skipped, and divides the other revisions evenly among the
   * partitions. Partitions may be filled out of order only after this call.
   *
   * @return the first revision of each partition, followed by {@code revision + 1}
   */
  public long[] divide(long first, long revision, Revisions stored) {
    RevisionCoder coder = index.coder();
    for (long reached = 0; revision - reached >= RevisionCoder.SKIPPED_MIN; ) {
      long near = stored.lastBefore(reached + RevisionCoder.SKIPPED_MIN);
      reached = near > reached ? near : stored.firstFrom(reached + 1);
      coder.reach(reached);
    }
    coder.reach(revision);
    RevisionCodes codes = coder.codes();
    long from = codes.code(Math.min(first, revision + 1));
    long end = codes.code(revision + 1);
    long step = Math.ceilDiv(end - from, partitions.size());
    long[] bounds = new long[partitions.size() + 1];
    Arrays.setAll(bounds, i -> codes.revision(Math.min(end, from + i * step)));
    return bounds;
  }

  /** Returns partition {@code i}. Partitions are numbered in revision order. */
  public Partition partition(int i) {
    return partitions.get(i);
  }

  /**
   * Whether the sorted runs use so much memory that they should be merged before more runs are
   * added.
   */
  public boolean isCrowded() {
    return isCrowded;
  }

  /** Completes the index and publishes it as the state of {@code revision}. */
  public IndexRoot finish(long revision) {
    List<PageRows> runs = new ArrayList<>();
    for (Partition partition : partitions) {
      InvariantViolation.check(partition.closed, "a partition is closed before the load finishes");
      runs.addAll(partition.runs);
    }
    install(merged(runs));
    // The load leaves free space in each leaf, but keys that were admitted must fit again.
    for (LeafPacking.Pass pass : index.writer().packingPasses()) {
      while (index.isMemoryShort() && !pass.isDone()) {
        pass.step();
      }
    }
    return index.writer().publish(revision);
  }

  /**
   * Builds the main tree and the tree of leased keys from {@code leaves}, as part of the writer's
   * current batch.
   */
  void install(PageRows leaves) {
    if (leaves.count > 0) {
      editor.replaceRoot(PagePacker.raise(slab, batch, leaves));
      index.writer().countLoaded();
    }
    PageRows leasedLeaves = leasedKeys(leaves);
    if (leasedLeaves.count > 0) {
      leased.replaceRoot(PagePacker.raise(slab, batch, leasedLeaves));
    }
  }

  /**
   * Collects the leased keys from {@code leaves} and packs them into new leaves, ordered by lease.
   */
  private PageRows leasedKeys(PageRows leaves) {
    Partition attached = new Partition();
    for (int i = 0; i < leaves.count; i++) {
      int leaf = leaves.link[i];
      PageMemory s = slab.memory(leaf);
      long b = PageSlab.base(leaf);
      // Skip pages without leased keys. Most pages have none, because most stores have few leases.
      int rows = Page.leaseWidth(s, b) == 0 ? 0 : Page.count(s, b);
      for (int row = 0; row < rows; row++) {
        long lease = Page.lease(s, b, Page.row(s, b, row));
        if (lease != 0) {
          attached.add(LeasedKeys.entry(lease, Bytes.of(Tree.key(slab, leaf, row))));
        }
      }
    }
    attached.close();
    return merged(attached.runs);
  }

  private PageRows merged(List<PageRows> runs) {
    return runs.size() == 1 ? runs.getFirst() : merge(runs);
  }

  private PageRows merge(List<PageRows> runs) {
    PriorityQueue<RunCursor> next = new PriorityQueue<>(Math.max(1, runs.size()));
    for (int i = 0; i < runs.size(); i++) {
      RunCursor cursor = new RunCursor(slab, runs.get(i), i);
      if (cursor.next()) {
        next.add(cursor);
      }
    }
    Merged merged = new Merged();
    for (RunCursor cursor = next.poll(); cursor != null; cursor = following(cursor, next)) {
      merged.add(cursor);
    }
    return merged.finish();
  }

  /**
   * Advances {@code cursor}. Then returns the cursor with the smallest key, which is either {@code
   * cursor} or one of {@code others}.
   */
  private static @Nullable RunCursor following(RunCursor cursor, PriorityQueue<RunCursor> others) {
    if (cursor.next()) {
      RunCursor other = others.peek();
      if (other == null || cursor.compareTo(other) < 0) {
        return cursor;
      }
      others.add(cursor);
    }
    return others.poll();
  }

  /** The rows of all runs in key order. The rows of one key come oldest first. */
  private final class Merged {
    private final HistoryPages history = new HistoryPages(slab, slab::free);
    private final PagePacker packer = new PagePacker(slab, batch, false);
    private final PageRows out = packer.rows();

    void add(RunCursor cursor) {
      // If the cursor has the same key as the last output row, add the cursor's newer records to
      // that row.
      int i = out.count - 1;
      if (i >= 0 && compareKeys(slab, out, i, cursor.rows, cursor.row) == 0) {
        freeTail(cursor.tailPage());
        PageRows in = cursor.rows;
        int j = cursor.row;
        DeletedPut put = DeletedPut.of(in, j);
        if (put != null) {
          int older = put.push(history, pushRow(history, out, i));
          out.setColumns(i, 0, in.mod[j], 0, in.sub[j], 0, 0, older);
        } else if (in.version[j] == 0 && in.link[j] == 0) {
          delete(history, out, i, in.mod[j], in.sub[j]);
        } else {
          cursor.copyColumns(out, i, stack(pushRow(history, out, i), in.link[j]));
        }
        return;
      }
      if (i >= 0) {
        packer.added();
      }
      out.insert(out.count, cursor.rows, cursor.row);
      cursor.copyColumns(out, out.count - 1, cursor.rows.link[cursor.row]);
    }

    PageRows finish() {
      if (out.count > 0) {
        packer.added();
      }
      history.seal();
      return packer.finish();
    }

    /**
     * Joins two history chains by moving the records of {@code newer} in front of those of {@code
     * older}. Returns the head of the joined chain.
     */
    private int stack(int older, int newer) {
      int[] ids = new int[8];
      int count = 0;
      for (int id = newer; id != 0; id = HistoryPages.link(slab, id)) {
        if (count == ids.length) {
          ids = Arrays.copyOf(ids, count * 2);
        }
        ids[count++] = id;
      }
      int chain = older;
      for (int i = count - 1; i >= 0; i--) {
        int id = ids[i];
        chain = history.pushCopy(id, chain);
        history.release(id);
      }
      return chain;
    }

    private void freeTail(int first) {
      for (int page = first; page != 0; ) {
        int following = OverflowKeys.next(slab, page);
        slab.free(page);
        page = following;
      }
    }
  }

  /** Replaces the record of a row with a tombstone. */
  private static void delete(HistoryPages history, PageRows rows, int i, long main, int sub) {
    long create = rows.create[i];
    int length = rows.valueLength[i];
    long code = DeletedPut.UNFOLDED;
    if (rows.version[i] != 0 && rows.link[i] == 0) {
      var put = new KeyRecord(create, rows.mod[i], rows.sub[i], rows.version[i]);
      code = new DeletedPut(put, RecordSize.of(length, rows.lease[i])).code(sub);
    }
    if (code == DeletedPut.UNFOLDED) {
      rows.setColumns(i, 0, main, 0, sub, 0, 0, pushRow(history, rows, i));
    } else {
      rows.setColumns(i, create, main, 0, sub, length, code >>> Integer.SIZE, (int) code);
    }
  }

  /** Moves the records of a row into its history chain, and returns the head of the chain. */
  private static int pushRow(HistoryPages history, PageRows rows, int i) {
    DeletedPut put = DeletedPut.of(rows, i);
    if (put != null) {
      return history.push(0, rows.mod[i], 0, rows.sub[i], 0, put.push(history, 0));
    }
    long size = RecordSize.of(rows.valueLength[i], rows.lease[i]);
    return history.push(
        rows.create[i], rows.mod[i], rows.version[i], rows.sub[i], size, rows.link[i]);
  }

  /**
   * Compares two keys without copying them. Copying would keep one key per sorted run in memory
   * during a merge. With many runs and large keys, the copies could fill the heap.
   */
  private static int compareKeys(PageSlab slab, PageRows a, int i, PageRows b, int j) {
    int byHead =
        Arrays.compareUnsigned(
            a.heads, a.at[i], a.at[i] + a.length[i], b.heads, b.at[j], b.at[j] + b.length[j]);
    return byHead != 0
        ? byHead
        : OverflowKeys.compare(
            slab, a.tailPage[i], a.tailLength[i], b.tailPage[j], b.tailLength[j]);
  }

  /** Walks the rows of a sorted run in key order and frees each page after reading it. */
  private static final class RunCursor implements Comparable<RunCursor> {
    final PageRows rows = new PageRows(false);
    int row = -1;
    private final PageSlab slab;
    private final PageRows pages;
    private final int age;
    private int page;

    RunCursor(PageSlab slab, PageRows pages, int age) {
      this.slab = slab;
      this.pages = pages;
      this.age = age;
    }

    boolean next() {
      if (++row == rows.count) {
        if (page == pages.count) {
          return false;
        }
        load();
      }
      return true;
    }

    private void load() {
      int leaf = pages.link[page];
      rows.clear();
      rows.load(slab.memory(leaf), PageSlab.base(leaf));
      row = 0;
      slab.free(leaf);
      for (int tail = pages.tailPage[page]; tail != 0; ) {
        int following = OverflowKeys.next(slab, tail);
        slab.free(tail);
        tail = following;
      }
      page++;
    }

    int tailPage() {
      return rows.tailPage[row];
    }

    void copyColumns(PageRows target, int i, int link) {
      target.setColumns(
          i,
          rows.create[row],
          rows.mod[row],
          rows.version[row],
          rows.sub[row],
          rows.valueLength[row],
          rows.lease[row],
          link);
    }

    @Override
    public int compareTo(RunCursor other) {
      int byKey = compareKeys(slab, rows, row, other.rows, other.row);
      return byKey != 0 ? byKey : Integer.compare(age, other.age);
    }
  }

  /** Loads the records that belong to one range of revisions. */
  @OnLane("owner")
  public final class Partition implements AutoCloseable {
    private final HistoryPages history = new HistoryPages(slab, slab::free);
    private final List<PageRows> runs = new ArrayList<>();
    private @Nullable LoadRun filling;
    private boolean closed;
    private long lastMain;
    private int lastSub;

    private Partition() {}

    /** Adds the next record, whose decoded content is {@code kv}. */
    public void add(KeyValue kv, long main, int sub, boolean tombstone) {

      InvariantViolation.check(
          main > lastMain || (main == lastMain && sub > lastSub) || lastMain == 0,
          "records are loaded in revision order");
      InvariantViolation.check(
          tombstone || kv.version() > 0, "the record of a put has a version number");
      lastMain = main;
      lastSub = sub;
      RevisionCoder coder = index.coder();
      long code = coder.codeOfMain(main);
      if (tombstone) {
        collect(new KeyValue(kv.key(), 0, 0, 0, Bytes.EMPTY, 0), 0, code, sub);
      } else {
        collect(kv, coder.codeOfCreate(kv.createRevision()), code, sub);
      }
    }

    /** Adds an entry for the tree of leased keys. */
    private void add(Bytes entry) {
      collect(new KeyValue(entry, 0, 0, 1, Bytes.EMPTY, 0), 0, 0, 0);
    }

    private void collect(KeyValue kv, long create, long main, int sub) {
      LoadRun run = filling;
      if (run == null) {
        run = Objects.requireNonNullElseGet(spareRuns.poll(), LoadRun::new);
        filling = run;
      } else if (run.isFull(kv.key().length())) {
        pack(run);
      }
      run.add(kv, create, main, sub);
    }

    private void pack(LoadRun run) {
      run.sort();
      PagePacker packer = new PagePacker(slab, batch, false);
      for (int from = 0; from < run.count; ) {
        from = packKey(run, packer, from);
      }
      runs.add(packer.finish());
      run.clear();
      if (index.usedBytes() > crowdedBytes) {
        isCrowded = true;
      }
    }

    /**
     * Packs all records of one key, starting at position {@code first} in the sorted run. Returns
     * the position of the next key.
     */
    private int packKey(LoadRun run, PagePacker packer, int first) {
      int record = run.order[first];
      int head = Math.min(run.length[record], Page.HEAD_MAX);
      int tail = run.length[record] - head;
      int tailPage =
          tail == 0 ? 0 : OverflowKeys.write(slab, run.keys, run.at[record] + head, tail);
      PageRows out = packer.rows();
      out.insert(out.count, run.keys, run.at[record], head, tailPage, tail);
      int i = out.count - 1;
      run.copyColumns(record, out, i, 0);
      int next = first + 1;
      while (next < run.count && run.sameKey(record, run.order[next])) {
        record = run.order[next++];
        if (run.version[record] == 0) {
          delete(history, out, i, run.mod[record], run.sub[record]);
        } else {
          run.copyColumns(record, out, i, pushRow(history, out, i));
        }
      }
      packer.added();
      return next;
    }

    /**
     * Merges the sorted runs of this partition and of all earlier partitions. The earlier
     * partitions must be closed. No other thread may be loading.
     */
    public void consolidate() {
      pause();
      List<PageRows> all = new ArrayList<>();
      for (Partition earlier : partitions.subList(0, partitions.indexOf(this) + 1)) {
        all.addAll(earlier.runs);
        earlier.runs.clear();
      }
      runs.add(merged(all));
      // Set the next threshold at least 25% above the current size. This keeps the number of merges
      // small, even if the index exceeds its limit.
      long used = index.usedBytes();
      crowdedBytes = Math.max(index.limitBytes(), used + used / 4);
      isCrowded = false;
    }

    /** Completes the partition; called by the thread that filled it. */
    @Override
    public void close() {
      pause();
      closed = true;
    }

    /**
     * Packs the records added so far, which releases their heap memory. More records may be added
     * later.
     */
    public void pause() {
      LoadRun run = filling;
      if (run != null) {
        pack(run);
        filling = null;
        spareRuns.add(run);
      }
      history.seal();
    }
  }
}
