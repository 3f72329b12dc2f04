// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.log;

import io.cairn.consensusraft.core.Entry;
import io.cairn.consensusraft.core.Forwarded;
import io.cairn.spi.environment.OnLane;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the origins of the newest log entries. An origin identifies the proposal that produced
 * an entry, and is not stored in the log. If a lagging follower needs entries that are no longer in
 * memory, the leader reads them from disk and takes their origins from this class. The follower
 * needs the origins to respond to the clients that proposed those entries.
 */
@OnLane("log")
final class RecentOrigins {
  /**
   * The number of origins to remember. It equals the limit on one member's outstanding forwarded
   * proposals.
   */
  static final int COUNT = 8192;

  // These arrays are ring buffers, addressed by log index. A new leader may overwrite an entry, so
  // the term is stored too, to tell the old entry from the new one.
  private final long[] indexes = new long[COUNT];
  private final long[] terms = new long[COUNT];
  private final @Nullable Forwarded[] origins = new Forwarded[COUNT];

  /** Records the origins of entries that are written to the log. */
  void note(List<Entry> written) {
    for (Entry entry : written) {
      int at = slotOf(entry);
      indexes[at] = entry.index();
      terms[at] = entry.term();
      origins[at] = (Forwarded) entry.withoutOrigin().origin();
    }
  }

  /** Returns the entries with their origins filled in where the origins are still known. */
  List<Entry> restore(List<Entry> read) {
    return read.stream().map(this::restore).toList();
  }

  private Entry restore(Entry entry) {
    int at = slotOf(entry);
    boolean isKnown = indexes[at] == entry.index() && terms[at] == entry.term();
    return isKnown ? entry.withOrigin(origins[at]) : entry;
  }

  private static int slotOf(Entry entry) {
    return (int) (entry.index() % COUNT);
  }
}
