// SPDX-License-Identifier: Apache-2.0
/**
 * The key index, which maps each key to its revisions. It is sorted by key and held outside the
 * heap.
 *
 * <p>The index is a copy-on-write B+tree of 4 KiB pages. A page is copied at most once per batch. A
 * leaf holds prefix-compressed keys, and stores each key's newest record in packed columns. That
 * record links to a chain of older records, which stay in history pages until a compaction drops
 * them. Inner pages count the live keys below them, so counting a range takes O(log n). A second
 * tree has the keys of each lease.
 *
 * <p>The public methods take and return revisions. Pages, and the classes that work on them, have
 * {@link io.cairn.kernel.index.RevisionCodes} in their place, which omit what a raise has skipped.
 *
 * <pre>{@code
 * // apply lane                                     // any thread
 * KeyRecord now = index.writer().put(key, 7, 0);    IndexView view = index.tryView(root);
 * index.writer().tombstone(key, 7, 1);              if (view == null) { ... take a newer root }
 * IndexRoot root = index.writer().publish(7);       try (view) {
 *                                                     view.get(key, revision);
 * // compaction, in steps between writes              IndexCursor c = view.scan(range, revision);
 * var compaction = writer.compaction(floor);          while (c.next()) { c.modRevision(); ... }
 * while (compaction.step(2000, dropped)) { ... }      view.count(range, IndexReader.LATEST);
 *                                                   }
 * // start: one thread per partition
 * IndexLoader loader = index.loader(2);
 * loader.partition(0).add(kv, main, sub, tombstone); ... close();
 * loader.finish(revision);
 * }</pre>
 *
 * <p>This package must never know more of a value than its length. It must not know the engine,
 * whether a lease exists, or whether a revision may still be read (callers compare with the compact
 * revision first).
 *
 * <p>Locks: {@link io.cairn.kernel.index.PageSlab} has a lock for its list of free pages. The lock
 * is held for a few instructions, and is contended only during a bulk load.
 *
 * <p>Start reading at {@link io.cairn.kernel.index.KeyIndex}; inside, at {@link
 * io.cairn.kernel.index.Page} for the layout and {@link io.cairn.kernel.index.TreeEditor} for how a
 * tree changes.
 */
@NullMarked
package io.cairn.kernel.index;

import org.jspecify.annotations.NullMarked;
