// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.explore;

import io.cairn.spi.store.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;

/** The distributions from which histories are drawn. */
record Dice(SplittableRandom random) {
  int below(int bound) {
    return random.nextInt(bound);
  }

  boolean oneIn(int cases) {
    return below(cases) == 0;
  }

  <T> T of(List<T> choices) {
    return choices.get(below(choices.size()));
  }

  /** Leaves out about half of the choices, but not all, and repeats others to give them weight. */
  <T> List<T> mix(List<T> choices) {
    List<T> mix = new ArrayList<>(List.of(of(choices)));
    choices.forEach(choice -> mix.addAll(Collections.nCopies(oneIn(2) ? 0 : 1 + below(3), choice)));
    return mix;
  }

  /**
   * A number from 0 to {@code max}. All magnitudes are equally likely. Powers of two and ten and
   * their neighbours are frequent, because engines have their thresholds there.
   */
  int size(int max) {
    int size = (int) Math.pow(max + 2.0, random.nextDouble());
    int drawn =
        switch (below(6)) {
          case 0, 1 -> 2 * Integer.highestOneBit(size) + below(3) - 1;
          case 2 -> (int) Math.pow(10, Math.rint(Math.log10(size))) + below(3) - 1;
          default -> size - 1;
        };
    return Math.min(max, drawn);
  }

  Bytes bytes(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return Bytes.of(bytes);
  }
}
