// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.environment;

/**
 * A stream of random numbers that only one owner may use. Call {@link #split} to create an
 * independent stream for another owner.
 */
@OnLane("owner")
public interface Rng {
  /** The next 64 random bits. */
  long next();

  /**
   * Returns a number from 0 (inclusive) to {@code bound} (exclusive). The bound must be positive.
   */
  int below(int bound);

  /**
   * Returns an independent stream for {@code label}. Drawing from the new stream does not affect
   * this stream.
   */
  Rng split(String label);
}
