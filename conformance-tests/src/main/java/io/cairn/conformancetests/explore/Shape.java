// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.explore;

/**
 * The dimensions of a history. Most histories are small. The others are large in one dimension, and
 * grow from round to round, so that a run reaches every magnitude and finds simple bugs first.
 *
 * @param steps the number of random steps
 * @param edits the most edits in a batch
 * @param count the most keys in an edit
 * @param length the length of the longest value
 * @param peaks whether one edit has both {@code count} and {@code length}
 */
record Shape(int steps, int edits, int count, int length, boolean peaks) {
  /**
   * Reaches 131,072 mutations in a batch, 16 MiB in a value and 3,200 steps within 80 histories.
   */
  static Shape plain(int number) {
    int round = number / 10 % 8;
    return switch (number % 10) {
      case 2 -> new Shape(12, 3, 1 << (10 + round), 20, true);
      case 4 -> new Shape(12, 3, 1, 1 << (17 + round), true);
      case 6 -> new Shape(40, 6, 300, 1 << (9 + round), false);
      case 7 -> new Shape(40, 300, 1, 100, false);
      case 9 -> new Shape(round % 4 == 3 ? 400 * (round + 1) : 300, 2, 1, 40, false);
      default -> new Shape(60, 8, 1 + number % 2 * 20, 300, false);
    };
  }

  /** Reaches 16,384 mutations and 4 MiB within 40 histories. A trace holds every written byte. */
  static Shape traced(int number) {
    int round = number / 8 % 5;
    return switch (number % 8) {
      case 2 -> new Shape(6, 3, 1 << (10 + round), 20, true);
      case 4 -> new Shape(6, 3, 1, 1 << (18 + round), true);
      case 6 -> new Shape(25, 6, 100, 5000, false);
      case 7 -> new Shape(60 * (round + 1), 2, 1, 40, false);
      default -> new Shape(25, 4, 1 + number % 2 * 10, 1500, false);
    };
  }

  /** These histories are short, because each runs many times. */
  static Shape faulty(int number) {
    return switch (number % 3) {
      case 0 -> new Shape(5, 3, 20, 1000, true);
      case 1 -> new Shape(3, 3, 1 << 10, 100, true);
      default -> new Shape(8, 3, 2, 40, true);
    };
  }
}
