// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.watch;

import io.cairn.apiprotos.mvccpb.Event;

/**
 * A watch event without its values.
 *
 * @param previous the revision of the previous key-value, or 0 if there is none
 */
record Seen(long revision, String key, boolean deletion, long previous) {
  static Seen of(Event event) {
    return new Seen(
        event.getKv().getModRevision(),
        event.getKv().getKey().toStringUtf8(),
        event.getType() == Event.EventType.DELETE,
        event.getPrevKv().getModRevision());
  }

  Seen withoutPrevious() {
    return new Seen(revision, key, deletion, 0);
  }
}
