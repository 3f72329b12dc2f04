// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.load;

import io.cairn.spi.environment.Rng;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;

/** Draws the keys and ranges of calls, watchers and permissions. */
final class RandomKeys {
  /** The most keys that a {@link Mix} uses often. */
  static final int BUSY_MAX = 12;

  /**
   * The number of keys that are set aside for wide range requests. A wide range over the ordinary
   * keys would force the linearizability checker to check all of those keys as one group.
   */
  private static final int WIDE = 200;

  private RandomKeys() {}

  /** Returns one of {@code busy} keys, or sometimes a wide one. */
  static Bytes key(Rng rng, int busy) {
    return rng.below(8) == 0 ? wideKey(rng) : Bytes.utf8("k" + (char) ('a' + rng.below(busy)));
  }

  /** Some of these keys are long, are not ASCII, or are prefixes of others. */
  static Bytes wideKey(Rng rng) {
    int number = rng.below(WIDE);
    String stem = "w%03d".formatted(number / 8 * 8);
    return Bytes.utf8(
        switch (number % 8) {
          case 1 -> stem + "\0";
          case 2 -> stem + "\u00ff";
          case 3, 4 -> stem + "/".repeat(2 << (number / 8 % 11)) + number;
          default -> "w%03d".formatted(number);
        });
  }

  /** Returns a range that is not empty. */
  static KeyRange range(Rng rng) {
    Bytes one = key(rng, BUSY_MAX);
    Bytes other = key(rng, BUSY_MAX);
    return switch (rng.below(8)) {
      case 0 -> KeyRange.ALL;
      case 1 -> KeyRange.from(one);
      case 2 -> KeyRange.single(one);
      case 3, 4 -> KeyRange.prefix(one.slice(0, 1 + rng.below(one.length())));
      default ->
          one.compareTo(other) < 0
              ? new KeyRange(one, other)
              : new KeyRange(other, one.successor());
    };
  }
}
