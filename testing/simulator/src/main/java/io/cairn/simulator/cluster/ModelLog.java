// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.cluster;

import io.cairn.consensusraft.core.Effects.Persist;
import io.cairn.consensusraft.core.Entry;
import io.cairn.consensusraft.core.SnapshotPoint;
import io.cairn.spi.environment.OnLane;
import java.util.Arrays;

/** The expected content of a log: the term of every entry after the snapshot. */
@OnLane("simulation")
final class ModelLog {
  /** Marks an entry that is missing or unknown. */
  static final long NONE = -1;

  private long base;
  private long baseTerm;
  private long[] terms = new long[64];
  private int size;

  /** The last entry that the snapshot covers. */
  long base() {
    return base;
  }

  long last() {
    return base + size;
  }

  /** The term of an entry, or {@link #NONE}. */
  long term(long index) {
    if (index == base) {
      return baseTerm;
    }
    return index < base || index > last() ? NONE : terms[(int) (index - base - 1)];
  }

  /** Whether the snapshot or this log contains the entry. */
  boolean holds(long index, long term) {
    return index < base || term(index) == term;
  }

  void reset(long index, long term) {
    base = index;
    baseTerm = term;
    size = 0;
  }

  /** Removes all entries after {@code index}. */
  void cutOffAfter(long index) {
    size = Math.clamp(index - base, 0, size);
  }

  /** Appends an entry after the last one. */
  void append(long index, long term) {
    if (index != last() + 1) {
      throw new InvariantFailure("C1", "entry " + index + " is appended after " + last());
    }
    if (size == terms.length) {
      terms = Arrays.copyOf(terms, 2 * size);
    }
    terms[size++] = term;
  }

  /** Applies a {@code Persist} effect of the Raft core. */
  void take(Persist persist) {
    SnapshotPoint snapshot = persist.snapshot();
    if (snapshot != null) {
      reset(snapshot.index(), snapshot.term());
    }
    if (persist.truncateFrom() != 0) {
      cutOffAfter(persist.truncateFrom() - 1);
    }
    for (Entry entry : persist.entries()) {
      append(entry.index(), entry.term());
    }
  }

  void become(ModelLog other) {
    base = other.base;
    baseTerm = other.baseTerm;
    terms = other.terms.clone();
    size = other.size;
  }

  @Override
  public String toString() {
    return "(" + base + ", " + last() + "]";
  }
}
