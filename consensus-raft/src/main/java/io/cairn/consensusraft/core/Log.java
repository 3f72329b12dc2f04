// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.core;

import io.cairn.internal.InvariantViolation;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The tail of the log in memory: the entries after {@code base} up to {@code last}.
 *
 * <p>Older entries, back to {@code cut}, are only in stable storage; a follower that needs even
 * older ones gets a snapshot. Entries that are not applied yet are always part of this tail: {@code
 * base <= applied}. If there are many such entries, some of their payloads are {@linkplain #store
 * evicted}. An entry whose payload was evicted is called <em>stored</em>: only its term and kind
 * are in memory until the payload is read back.
 */
final class Log {
  // A ring buffer with entry i at index i & (ring.length - 1). Its length is a power of two.
  private @Nullable Entry[] ring;

  /**
   * The size in bytes of each entry in the ring, including entries whose payload is only on disk.
   */
  private int[] weights;

  private long base;
  private long baseTerm;
  private long last;
  private long bytes;
  private long cut;

  /** The index of the last entry that was passed to the log writer. */
  private long persisted;

  /** The last index that this member may acknowledge to the leader; see {@link #acknowledge}. */
  private long acknowledged;

  /**
   * The total size in bytes of the entries from {@code base + 1} through {@code acknowledged},
   * including entries whose payload is only on disk.
   */
  private long acknowledgedBytes;

  /**
   * {@link #store} scans durable entries for payloads to evict. This is the last index that it has
   * scanned.
   */
  private long considered;

  /**
   * When an entry's payload is evicted, a placeholder replaces the entry. To save memory, the most
   * recent placeholder is kept here and reused for entries with the same term and origin. Forwarded
   * entries do not share placeholders.
   */
  private @Nullable Entry shared;

  /**
   * The index from which the log writer must discard entries, or 0 if there is nothing to discard.
   * A truncation sets this field if it removes entries that were already passed to the writer.
   */
  private long truncatedFrom;

  Log(long base, long baseTerm, long cut) {
    this.ring = new Entry[64];
    this.weights = new int[64];
    this.base = base;
    this.baseTerm = baseTerm;
    this.last = base;
    this.persisted = base;
    this.acknowledged = base;
    this.considered = base;
    this.cut = cut;
  }

  private Log(Log other) {
    this.ring = other.ring.clone();
    this.weights = other.weights.clone();
    this.base = other.base;
    this.baseTerm = other.baseTerm;
    this.last = other.last;
    this.bytes = other.bytes;
    this.cut = other.cut;
    this.persisted = other.persisted;
    this.acknowledged = other.acknowledged;
    this.acknowledgedBytes = other.acknowledgedBytes;
    this.considered = other.considered;
    this.shared = other.shared;
    this.truncatedFrom = other.truncatedFrom;
  }

  Log copy() {
    return new Log(this);
  }

  long base() {
    return base;
  }

  long last() {
    return last;
  }

  long lastTerm() {
    return term(last);
  }

  long cut() {
    return cut;
  }

  /** The term at {@code index}, or -1 if that entry is not in memory. */
  long term(long index) {
    if (index == base) {
      return baseTerm;
    }
    return index > base && index <= last ? find(index).term() : -1;
  }

  /** Returns the kind of the entry at {@code index}. The entry must be in memory. */
  EntryKind kind(long index) {
    return find(index).kind();
  }

  /**
   * Returns the entry at {@code index}, which must be in memory. The result has no payload if the
   * payload was evicted.
   */
  Entry entry(long index) {
    Entry entry = find(index);
    return entry.isStored() ? entry.at(index) : entry;
  }

  private Entry find(long index) {
    Entry entry = index > base && index <= last ? ring[slot(index)] : null;
    if (entry == null) {
      throw new InvariantViolation(
          "entry " + index + " is outside the log (" + base + ", " + last + "]");
    }
    return entry;
  }

  /** Whether the content of an entry has to be read back from stable storage. */
  boolean isStored(long index) {
    return index > base && index <= last && find(index).isStored();
  }

  void append(Entry entry) {
    InvariantViolation.check(
        entry.index() == last + 1, "an appended entry directly follows the last one");
    if (last - base == ring.length) {
      grow();
    }
    last++;
    ring[slot(last)] = entry.isStored() ? stored(entry) : entry;
    weights[slot(last)] = entry.weight();
    bytes += weightInMemory(entry);
  }

  private static int weightInMemory(Entry entry) {
    return entry.isStored() ? 0 : entry.weight();
  }

  /**
   * Evicts payloads until the entries in memory total at most {@code bytesMax}. The newest entries
   * will be needed last, so this method considers only entries that have become durable since the
   * previous call. It skips entries up to {@code handedOut}.
   */
  void store(long handedOut, long durable, long bytesMax) {
    if (bytes > bytesMax) {
      for (long index = Math.max(considered, handedOut) + 1;
          index <= durable && bytes > bytesMax;
          index++) {
        Entry entry = find(index);
        if (entry.kind() == EntryKind.COMMAND && !entry.isStored()) {
          ring[slot(index)] = stored(entry);
          bytes -= entry.weight();
        }
      }
    }
    considered = Math.max(considered, durable);
  }

  /**
   * Returns a placeholder for the entry, without the payload. The origin of a local proposal is not
   * stored on disk, so the placeholder must keep the origin.
   */
  private Entry stored(Entry entry) {
    Entry alike = shared;
    if (alike != null
        && alike.term() == entry.term()
        && Objects.equals(alike.origin(), entry.origin())) {
      return alike;
    }
    Entry stored = entry.asStored();
    if (entry.origin() == null || entry.origin().equals(Forwarded.NOT_FORWARDED)) {
      shared = stored;
    }
    return stored;
  }

  /**
   * Restores the content of entries that were read back from disk. Entries that were replaced
   * meanwhile are ignored.
   */
  void restore(List<Entry> entries) {
    for (Entry entry : entries) {
      if (isStored(entry.index()) && term(entry.index()) == entry.term()) {
        ring[slot(entry.index())] = entry.withOrigin(find(entry.index()).origin());
        bytes += entry.weight();
      }
    }
  }

  /** Replaces an entry with a copy that differs only in its origin. */
  void replace(Entry entry) {
    ring[slot(entry.index())] = entry;
  }

  /** Removes the entries from {@code from} on; a leader may send them again. */
  void truncateFrom(long from, EffectsBuilder out) {
    InvariantViolation.check(from > base, "applied entries are never truncated");
    for (long index = last; index >= from; index--) {
      Entry entry = entry(index);
      out.dropEntry(entry, Effects.DropReason.DISPLACED);
      bytes -= weightInMemory(entry);
      acknowledgedBytes -= index <= acknowledged ? weights[slot(index)] : 0;
      ring[slot(index)] = null;
    }
    last = from - 1;
    considered = Math.min(considered, last);
    acknowledged = Math.min(acknowledged, last);
    if (persisted >= from) {
      persisted = from - 1;
      truncatedFrom = truncatedFrom == 0 ? from : Math.min(truncatedFrom, from);
    }
  }

  /**
   * Resets the log after a snapshot is installed. Proposals in entries after {@code handedOut} are
   * reported as dropped with an unknown outcome.
   */
  void resetTo(long index, long term, long handedOut, EffectsBuilder out) {
    for (long i = base + 1; i <= last; i++) {
      if (i > handedOut) {
        out.dropEntry(entry(i), Effects.DropReason.UNKNOWN);
      }
      ring[slot(i)] = null;
    }
    base = index;
    baseTerm = term;
    last = index;
    persisted = index;
    truncatedFrom = 0;
    cut = index;
    bytes = 0;
    acknowledged = index;
    acknowledgedBytes = 0;
    considered = index;
  }

  /**
   * Evicts the oldest entries from memory until at most {@code bytesMax} bytes remain. Entries
   * after {@code to} are always kept.
   */
  void trim(long to, long bytesMax) {
    while (base < to && bytes > bytesMax) {
      Entry oldest = entry(base + 1);
      ring[slot(base + 1)] = null;
      bytes -= weightInMemory(oldest);
      acknowledgedBytes -= oldest.index() <= acknowledged ? weights[slot(oldest.index())] : 0;
      base = oldest.index();
      acknowledged = Math.max(acknowledged, base);
      baseTerm = oldest.term();
    }
  }

  void cutTo(long index) {
    cut = Math.max(cut, index);
  }

  /**
   * Returns the entries from {@code from} on, stopping before the first entry whose payload was
   * evicted. The result is limited to {@code bytesMax}, but includes at least one entry if any is
   * available.
   */
  List<Entry> slice(long from, long bytesMax) {
    int size = 0;
    long weight = 0;
    while (from + size <= last) {
      Entry entry = find(from + size);
      weight += entry.weight();
      if (entry.isStored() || (size > 0 && weight > bytesMax)) {
        break;
      }
      size++;
    }
    List<Entry> entries = new ArrayList<>(size);
    for (long index = from; index < from + size; index++) {
      entries.add(entry(index));
    }
    return entries;
  }

  /** Returns all entries after {@code base}. Evicted payloads are not read back from disk. */
  List<Entry> all() {
    List<Entry> entries = new ArrayList<>();
    for (long index = base + 1; index <= last; index++) {
      entries.add(entry(index));
    }
    return entries;
  }

  /**
   * Searches backwards from index {@code hint} for an entry whose term is at most {@code term}.
   * Returns the entry's index, or {@code floor} if no such entry is in memory.
   */
  long lastWithTermAtMost(long hint, long term, long floor) {
    long index = Math.min(hint, last);
    while (index > base && term(index) > term) {
      index--;
    }
    return index > base || (index == base && baseTerm <= term) ? index : floor;
  }

  boolean hasUnpersisted() {
    return persisted < last || truncatedFrom != 0;
  }

  /**
   * Returns the entries that have not been passed to the log writer yet, and marks them as passed.
   */
  List<Entry> takeUnpersisted() {
    List<Entry> entries = slice(persisted + 1, Long.MAX_VALUE);
    persisted = last;
    return entries;
  }

  long takeTruncatedFrom() {
    long from = truncatedFrom;
    truncatedFrom = 0;
    return from;
  }

  /**
   * Marks all entries as persisted, after they have been loaded from disk at startup. They are also
   * marked as acknowledged, because this member may have acknowledged them before it restarted.
   */
  void allPersisted() {
    persisted = last;
    considered = last;
    var _ = acknowledge(last, Long.MAX_VALUE);
  }

  /**
   * Advances the acknowledged index towards {@code index}. The acknowledged entries after {@code
   * base} may total at most {@code bytesMax} bytes, so the method may stop before {@code index}.
   * The acknowledged index decreases only when the log is truncated.
   *
   * @return the acknowledged index, but at most {@code index}
   */
  long acknowledge(long index, long bytesMax) {
    while (acknowledged < index) {
      int weight = weights[slot(acknowledged + 1)];
      if (acknowledgedBytes + weight > bytesMax) {
        break;
      }
      acknowledged++;
      acknowledgedBytes += weight;
    }
    return Math.min(acknowledged, index);
  }

  void addTo(Fingerprint print) {
    print.add(base).add(baseTerm).add(last).add(cut).add(persisted).add(truncatedFrom);
    for (long index = base + 1; index <= last; index++) {
      print.add(entry(index));
    }
  }

  private int slot(long index) {
    return (int) index & (ring.length - 1);
  }

  private void grow() {
    @Nullable Entry[] old = ring;
    int[] oldWeights = weights;
    ring = new Entry[old.length * 2];
    weights = new int[ring.length];
    for (long index = base + 1; index <= last; index++) {
      int before = (int) index & (old.length - 1);
      ring[slot(index)] = old[before];
      weights[slot(index)] = oldWeights[before];
    }
  }
}
