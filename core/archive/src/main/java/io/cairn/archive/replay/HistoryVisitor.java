// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.replay;

import io.cairn.kernel.records.RevisionKey;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;

/** Receives the records of a history. */
@OnLane("caller")
public interface HistoryVisitor {
  /**
   * Comes first. The records up to {@code revision} add up to its state; no later one is missing.
   */
  void begin(long revision);

  /** Receives the next record. A deletion has the version 0. */
  void visit(KeyValue record);

  /** Receives the time at which the store was at {@code revision}, if the history has times. */
  default void reached(long revision, long millis) {}

  /** Decodes a stored record into the form that {@link #visit} takes. */
  static KeyValue decode(RevisionKey at, Bytes record) {
    return at.tombstone()
        ? new KeyValue(KeyValueFormat.key(record), 0, at.main(), 0, Bytes.EMPTY, 0)
        : KeyValueFormat.decode(record);
  }
}
