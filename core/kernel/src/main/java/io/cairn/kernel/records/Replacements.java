// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.records;

import io.cairn.internal.Scale;
import io.cairn.spi.environment.ThreadSafe;
import java.util.Arrays;

/**
 * The revisions of replaced records that the cache still treats as current. Each waits for one
 * whole turn, so that watchers find the previous value in memory. It also waits until its record
 * has left the recent log, because only then can the cache have it.
 */
@ThreadSafe
final class Replacements {
  /** Bounds the memory that one large deletion takes here. */
  private static final int PER_TURN_MAX = 16_384;

  // Guarded by this. Pairs of a main and a sub revision; those before `aged` have seen a turn
  // begin.
  private long[] pairs = new long[2];
  private int length;
  private int aged;

  /** Returns whether so many have been added that the turn must end. */
  synchronized boolean add(long main, int sub) {
    if (length == pairs.length) {
      pairs = Arrays.copyOf(pairs, 2 * length);
    }
    pairs[length++] = main;
    pairs[length++] = sub;
    return length - aged >= 2 * Scale.count(PER_TURN_MAX);
  }

  /** Ends a turn. Removes and returns the pairs that are due and lie before {@code revision}. */
  synchronized long[] endTurn(long revision) {
    long[] due = new long[aged];
    int dueLength = 0;
    int kept = 0;
    for (int i = 0; i < length; i += 2) {
      if (i < aged && pairs[i] < revision) {
        due[dueLength++] = pairs[i];
        due[dueLength++] = pairs[i + 1];
      } else {
        pairs[kept++] = pairs[i];
        pairs[kept++] = pairs[i + 1];
      }
    }
    length = kept;
    aged = kept;
    if (8 * (kept + 2) < pairs.length) {
      pairs = Arrays.copyOf(pairs, 2 * (kept + 2));
    }
    return Arrays.copyOf(due, dueLength);
  }
}
