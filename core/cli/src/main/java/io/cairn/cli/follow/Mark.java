// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import java.util.Map;

/**
 * What a run tells later runs about the target. A mark is a lease without keys, because such a
 * lease creates no revision. Its ID consists of {@link Claim#LEASE}, the kind and a number.
 */
enum Mark {
  /** Never granted, so its revocation is a write without any effect. */
  ABSENT,
  /** A run may have writes on their way. The number identifies the run. */
  WRITING,
  /** A run is switching. The number identifies the run, and the lease expires without it. */
  SWITCHING,
  /** A run has compacted the target further than the source. The number is the revision. */
  COMPACTED;

  static final long LASTING_SECONDS = 1_000_000_000;

  private static final int NUMBER_BITS = 22;
  private static final int KIND_BITS = 2;

  /** Whether {@code lease} belongs to this command, and not to a client. */
  static boolean isReserved(long lease) {
    return lease == Claim.LEASE || lease >>> (KIND_BITS + NUMBER_BITS) == Claim.LEASE;
  }

  @SuppressWarnings("EnumOrdinal") // The order of the constants is part of the format.
  long lease(long number) {
    return (((Claim.LEASE << KIND_BITS) | ordinal()) << NUMBER_BITS)
        | (number % (1 << NUMBER_BITS));
  }

  /** Grants this mark, unless {@code target} has it. */
  void set(Side target, long number, long ttlSeconds) throws InterruptedException {
    if (!isSet(target, number)) {
      target.grant(Map.of(lease(number), ttlSeconds));
    }
  }

  boolean isSet(Side target, long number) throws InterruptedException {
    return target.marks().contains(lease(number));
  }

  /** Whether {@code target} has this mark with another number. */
  boolean isSetExcept(Side target, long number) throws InterruptedException {
    return target.marks().stream().anyMatch(mark -> mark != lease(number) && lease(mark) == mark);
  }
}
