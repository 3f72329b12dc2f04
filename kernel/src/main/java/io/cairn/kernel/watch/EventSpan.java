// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.watch;

/**
 * Locates the events of one message, so that they can be read again.
 *
 * @param watcher selects the events
 * @param noted the revisions with events for the watcher, if they are known; otherwise all
 *     revisions are searched
 * @param from the first revision
 * @param fromSub the number of changes of that revision that earlier messages covered
 * @param next the first revision that the message does not cover completely
 * @param nextSub the number of changes of that revision that were searched
 * @param bytes the size of the events
 */
@SuppressWarnings("ArrayRecordComponent") // Instances are never compared with equals().
record EventSpan(
    Watcher watcher, long[] noted, long from, int fromSub, long next, int nextSub, long bytes) {

  /** The span of {@code batch}, which is about to be sent to {@code watcher}. */
  static EventSpan of(Watcher watcher, long[] noted, WatchBatch batch) {
    return new EventSpan(
        watcher,
        noted,
        watcher.next,
        watcher.nextSub,
        batch.next(),
        batch.nextSub(),
        batch.bytes());
  }

  /** The last revision with events in the message. */
  long last() {
    return nextSub > 0 ? next : next - 1;
  }

  /** Whether the event under the cursor is in the message. */
  boolean has(EventCursor event) {
    boolean before = event.main() == from && event.sub() < fromSub;
    return !before && !endsBefore(event) && watcher.wants(event);
  }

  /** Whether the event under the cursor, and so every later one, comes after the message. */
  boolean endsBefore(EventCursor event) {
    return event.main() > next || (event.main() == next && event.sub() >= nextSub);
  }
}
