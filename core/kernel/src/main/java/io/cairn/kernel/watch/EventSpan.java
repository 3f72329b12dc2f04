// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.watch;

/**
 * Records which part of the history a watch message covers, so that the message's events can be
 * read again.
 *
 * @param watcher selects the events
 * @param noted the revisions with events for the watcher, if they are known; otherwise all
 *     revisions are searched
 * @param from the first revision
 * @param fromSub how many changes in revision {@code from} were covered by earlier messages
 * @param next the first revision that the message does not cover completely
 * @param nextSub how many changes in revision {@code next} were searched
 * @param bytes the size of the events
 */
@SuppressWarnings("ArrayRecordComponent") // Instances are never compared with equals().
record EventSpan(
    Watcher watcher, long[] noted, long from, int fromSub, long next, int nextSub, long bytes) {

  /** Creates the span for a batch that is about to be sent to {@code watcher}. */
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

  /** Whether the cursor's current event belongs to the message. */
  boolean has(EventCursor event) {
    boolean before = event.main() == from && event.sub() < fromSub;
    return !before && !endsBefore(event) && watcher.wants(event);
  }

  /**
   * Whether the cursor has moved past the end of the message. If so, no later event is in the
   * message either.
   */
  boolean endsBefore(EventCursor event) {
    return event.main() > next || (event.main() == next && event.sub() >= nextSub);
  }
}
