// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.load;

import io.cairn.spi.environment.Rng;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/**
 * The workload of clients.
 *
 * @param kinds the kinds of calls
 * @param keys the number of keys that most calls use
 * @param thinkMicros the average pause of a client between two calls
 * @param leaseSeconds the longest requested TTL
 */
public record Mix(Set<Kind> kinds, int keys, int thinkMicros, int leaseSeconds) {
  /** A lease TTL that is short enough for leases to expire during a run. */
  public static final int LEASE_SECONDS = 8;

  /** A kind of call. */
  public enum Kind {
    /** Reads. */
    RANGE,
    /** Puts. */
    PUT,
    /** Deletions. */
    DELETE,
    /** Transactions. */
    TXN,
    /** Compactions. */
    COMPACT,
    /** Lease operations. Only some of the leases are kept alive. */
    LEASE
  }

  /** Copies {@code kinds} into a set that iterates in enum order. */
  public Mix {
    // Set.copyOf is unsuitable, because its order differs from run to run.
    kinds =
        Collections.unmodifiableSet(
            kinds.isEmpty() ? EnumSet.noneOf(Kind.class) : EnumSet.copyOf(kinds));
  }

  /** Draws a random mix, which always includes puts and reads. */
  public static Mix draw(Rng rng) {
    EnumSet<Kind> kinds = EnumSet.of(Kind.PUT, Kind.RANGE);
    for (Kind kind : Kind.values()) {
      if (rng.below(2) == 0) {
        kinds.add(kind);
      }
    }
    return new Mix(kinds, 3 + rng.below(10), 2_000 << rng.below(5), LEASE_SECONDS);
  }

  /** Returns this mix with pauses that are {@code times} times as long. */
  public Mix slower(int times) {
    return new Mix(kinds, keys, thinkMicros * times, leaseSeconds);
  }

  /** Returns a copy of this mix with the given kinds of calls. */
  public Mix withKinds(Set<Kind> others) {
    return new Mix(others, keys, thinkMicros, leaseSeconds);
  }
}
