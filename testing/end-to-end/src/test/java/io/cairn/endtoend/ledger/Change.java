// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.ledger;

import io.cairn.apiprotos.mvccpb.Event;
import java.util.Optional;

/**
 * A change to one key at one revision.
 *
 * @param value the new value, or empty if the key was deleted
 * @param version the number of puts since the key was created, or 0 if the key was deleted
 */
public record Change(
    long revision, String key, Optional<String> value, long createRevision, long version) {
  /** The change in {@code event}. */
  static Change of(Event event) {
    var kv = event.getKv();
    boolean put = event.getType() == Event.EventType.PUT;
    return new Change(
        kv.getModRevision(),
        kv.getKey().toStringUtf8(),
        put ? Optional.of(kv.getValue().toStringUtf8()) : Optional.empty(),
        kv.getCreateRevision(),
        kv.getVersion());
  }
}
