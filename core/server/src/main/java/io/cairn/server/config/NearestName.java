// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the known name that a misspelled one stands for. Case, separators and the order of words do
 * not count.
 */
final class NearestName {
  private static final int LETTERS_PER_TYPO = 5;
  private static final int TYPOS_MAX = 2;
  private static final Pattern SEPARATOR = Pattern.compile("[-_.]");

  private NearestName() {}

  /** The name among {@code known} that differs least from {@code name}; null if none is close. */
  static @Nullable String of(String name, Collection<String> known) {
    List<String> words = words(name);
    int typosMax = Math.clamp(String.join("", words).length() / LETTERS_PER_TYPO, 1, TYPOS_MAX);
    return known.stream()
        .filter(candidate -> typos(words, words(candidate)) <= typosMax)
        .min(Comparator.comparingInt(candidate -> typos(words, words(candidate))))
        .orElse(null);
  }

  private static List<String> words(String name) {
    return SEPARATOR.splitAsStream(name.toLowerCase(Locale.ROOT)).toList();
  }

  private static int typos(List<String> one, List<String> other) {
    boolean hasSameWords = one.stream().sorted().toList().equals(other.stream().sorted().toList());
    return hasSameWords ? 0 : distance(String.join("", one), String.join("", other));
  }

  /**
   * Returns the Levenshtein distance: the number of letters that must be inserted, removed or
   * replaced.
   */
  private static int distance(String one, String other) {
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
