// SPDX-License-Identifier: Apache-2.0
/**
 * Snapshot transfer between members.
 *
 * <p>A snapshot is sent as content, not as files, so members may use different engines. The sender
 * sends the parts of {@link io.cairn.kernel.snapshot.PartFormat}, in this order:
 *
 * <ol>
 *   <li><em>begin</em>: format, cluster, and the record to start from;
 *   <li><em>records</em>: table {@code revisions} in key order. Each part is read through a
 *       separate short-lived view, so that the sender's engine can free space meanwhile. The
 *       transfer also sends the records that are written meanwhile;
 *   <li>once the remaining records fit into one part, the sender keeps its current view open. This
 *       view is called the <em>cut</em>. The flush lane commits whole entries together with the
 *       matching small tables and numbers: applied index, term and revisions (O4). So every view is
 *       the state after some entry. Everything from here on is read through the cut, starting with
 *       the remaining records;
 *   <li><em>survivors</em>, if they are needed: the keys of the records that still exist;
 *   <li><em>table</em>: the small tables, including {@code meta}, which holds all the numbers;
 *   <li><em>end</em>: the numbers again, and count and hash of all records of the cut.
 * </ol>
 *
 * <h2>Why the receiver ends with exactly the sender's records</h2>
 *
 * <p>Records never change, and are removed by compaction alone. Let P be the last record sent
 * before the cut. After P everything is read in the cut's view, and so is exact. Up to P the
 * receiver may hold records that the sender has removed since they were sent. Compacting at the
 * receiver would not remove them all: if a key was put, sent, deleted, and then compacted away
 * altogether, the receiver would have the put and never learn of the deletion. So the sender lists
 * the keys of the surviving records. The list ends at P or at the cut's compact revision, whichever
 * comes first. The receiver removes the unlisted records in that range. Above the compact revision
 * nothing is ever removed. The list takes one pass over the keys and about two bytes per key on the
 * wire.
 *
 * <p>The list is skipped if nothing was removed since the first view. That is certain if there
 * never was a compaction. It is also certain if three conditions hold: the transfer began with the
 * first record, the first view's compaction had finished deleting records, and the cut has the same
 * compact revision.
 *
 * <p>The receiver could also <em>lack</em> a record that the cut holds. This is possible only if a
 * second sender resumes the transfer: the first sender may have deleted records that the second
 * still holds. So a new sender may resume only if its own compaction has finished up to the highest
 * compact revision of any earlier sender. A record that is unreadable at one compact revision stays
 * unreadable at higher ones. The new sender has therefore deleted every record that the first
 * sender had deleted. The new sender must also have reached the receiver's revision, or the
 * receiver would hold records newer than the snapshot. If either condition fails, the transfer
 * starts from the beginning. If the receiver lacks a listed survivor, it refuses the snapshot and
 * discards the received data. So an error in this reasoning wastes a transfer but cannot corrupt a
 * store.
 *
 * <p>At the end the receiver counts and hashes what it has stored, and compares the result with the
 * sender's. Equal records, compact revisions and tables give equal results, and equal {@code
 * HashKV}.
 *
 * <h2>Memory</h2>
 *
 * <p>Both sides hold one part at a time. The receiver also holds the new registries and a second
 * key index (outside the heap, with a run of records on the heap). That index is built from the
 * engine by the same code as at startup. It is built while the parts arrive, so little is left to
 * read after the last part. The index is rebuilt only if the list of survivors shows that records
 * must be removed.
 *
 * <p>This package must never know how parts are transported, or when a transfer is needed. Start at
 * {@link io.cairn.kernel.snapshot.EngineSnapshots}.
 */
@NullMarked
package io.cairn.kernel.snapshot;

import org.jspecify.annotations.NullMarked;
