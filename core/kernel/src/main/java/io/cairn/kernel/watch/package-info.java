// SPDX-License-Identifier: Apache-2.0
/**
 * Watches: this package sends each client all changes to its watched ranges, in order.
 *
 * <p>A watcher consists of a key range, filters and the next revision to send. No encoded events
 * are queued for a watcher. Instead, the apply lane queues ("notes") revision <em>numbers</em> for
 * the watchers that have events ({@link io.cairn.kernel.watch.WatchHub}), and wakes their streams.
 * Each stream runs on its own thread, at its client's pace. It builds messages from slices of the
 * recent log ({@link io.cairn.kernel.watch.StreamDelivery}). Records that have left memory are read
 * by one lane for all streams ({@link io.cairn.kernel.watch.CatchUp}).
 *
 * <table>
 *   <caption>A watcher ({@link io.cairn.kernel.watch.Watcher})</caption>
 *   <tr><th>state</th><th>becomes</th><th>because</th></tr>
 *   <tr><td>catching up</td><td>live</td><td>the watcher has reached the revision at which the
 * apply lane began to note revisions for it</td></tr>
 *   <tr><td>live</td><td>catching up</td><td>128 noted revisions are pending, or a record has left
 *   memory</td></tr>
 *   <tr><td>catching up</td><td>compacted</td><td>a compaction has stopped waiting for it
 *   ({@link io.cairn.kernel.watch.RetainedHistory})</td></tr>
 *   <tr><td>any</td><td>gone</td><td>it was cancelled, or its stream has ended</td></tr>
 * </table>
 *
 * <p><b>Locks.</b> The hub's lock guards the registry of watchers. It is held by the apply lane
 * while the lane notes one batch, and while a watcher is added or removed. A stream's lock guards
 * the noted numbers and the queue of watchers with events to send. It is held for a few array
 * operations, possibly while the hub's lock is held. Nothing is read or encoded under either lock,
 * and the only outside code that is called is the client's memory account.
 *
 * <p>This package uses the published state, the recent log and the engine's table of revisions. It
 * does not depend on other request types, on the encoding of messages, or on how records are
 * created.
 */
@NullMarked
package io.cairn.kernel.watch;

import org.jspecify.annotations.NullMarked;
