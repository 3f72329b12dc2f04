// SPDX-License-Identifier: Apache-2.0
package io.cairn.virtualtime;

import io.cairn.spi.environment.Rng;

/**
 * A random number generator that always returns zero, so that every random timeout has its minimum
 * length.
 */
public final class ZeroRng implements Rng {
  @Override
  public long next() {
    return 0;
  }

  @Override
  public int below(int bound) {
    return 0;
  }

  @Override
  public Rng split(String label) {
    return this;
  }
}
