// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import java.util.Collection;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Suggests the closest known name for a misspelled name. */
final class NearestName {
  /**
   * The number of typos allowed in a name is {@code 1 + length / LETTERS_PER_TYPO}. For example, a
   * name of 12 letters may have three typos.
   */
  private static final int LETTERS_PER_TYPO = 6;

  private NearestName() {}

  /** The name among {@code known} that differs least from {@code name}; null if none is close. */
  static @Nullable String of(String name, Collection<String> known) {
    String nearest = null;
    int least = 2 + name.length() / LETTERS_PER_TYPO;
    for (String candidate : known) {
      if (Math.abs(candidate.length() - name.length()) >= least) {
        continue;
      }
      int distance = distance(name, candidate);
      if (distance < least) {
        least = distance;
        nearest = candidate;
      }
    }
    return nearest;
  }

  /**
   * Returns the Levenshtein distance: the number of letters that must be inserted, removed or
   * replaced.
   */
  static int distance(String one, String other) {
    int[] row = IntStream.rangeClosed(0, other.length()).toArray();
    for (int i = 1; i <= one.length(); i++) {
      int diagonal = row[0];
      row[0] = i;
      for (int j = 1; j <= other.length(); j++) {
        int replaced = diagonal + (one.charAt(i - 1) == other.charAt(j - 1) ? 0 : 1);
        diagonal = row[j];
        row[j] = Math.min(replaced, 1 + Math.min(row[j], row[j - 1]));
      }
    }
    return row[other.length()];
  }
}
