// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.journal;

/** A complete snapshot in the journal, which holds the state after entry {@code index}. */
public record StoredSnapshot(long id, long index, int chunks, long bytes) {
  /** The placeholder that is used while the journal has no snapshot. */
  public static final StoredSnapshot NONE = new StoredSnapshot(0, 0, 0, 0);
}
