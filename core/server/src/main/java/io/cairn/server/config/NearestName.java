// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds the known name that a misspelled one stands for. Case, separators and the order of words do
 * not count.
 */
final class NearestName {
  private static final int LETTERS_PER_TYPO = 5;
  private static final int TYPOS_MAX = 2;
  private static final String SEPARATORS = "-_.";
  private static final Pattern SEPARATOR = Pattern.compile("[" + SEPARATORS + "]");

  private NearestName() {}

  /** The name among {@code known} that differs least from {@code name}; null if none is close. */
  static @Nullable String of(String name, Collection<String> known) {
    List<String> words = words(name);
    int letters = letters(name);
    int typosMax = Math.clamp(letters / LETTERS_PER_TYPO, 1, TYPOS_MAX);
    return known.stream()
        .filter(candidate -> Math.abs(letters(candidate) - letters) <= typosMax)
        .filter(candidate -> typos(words, words(candidate)) <= typosMax)
        .min(Comparator.comparingInt(candidate -> typos(words, words(candidate))))
        .orElse(null);
  }

  /** Returns a name in lower case, without its separators. */
  static String lettersOf(String name) {
    return String.join("", words(name));
  }

  /** Rules out most candidates without splitting them, which costs far more. */
  private static int letters(String name) {
    int letters = 0;
    for (int i = 0; i < name.length(); i++) {
      letters += SEPARATORS.indexOf(name.charAt(i)) < 0 ? 1 : 0;
    }
    return letters;
  }

  private static List<String> words(String name) {
    return SEPARATOR.splitAsStream(name.toLowerCase(Locale.ROOT)).toList();
  }

  private static int typos(List<String> one, List<String> other) {
    boolean hasSameWords = one.stream().sorted().toList().equals(other.stream().sorted().toList());
    return hasSameWords ? 0 : distance(String.join("", one), String.join("", other));
  }

  /** Counts the letters that must be inserted, removed, replaced or swapped with a neighbour. */
  private static int distance(String one, String other) {
    int[][] edits = new int[one.length() + 1][other.length() + 1];
    for (int i = 0; i <= one.length(); i++) {
      for (int j = 0; j <= other.length(); j++) {
        if (i == 0 || j == 0) {
          edits[i][j] = i + j;
          continue;
        }
        int replaced = edits[i - 1][j - 1] + (one.charAt(i - 1) == other.charAt(j - 1) ? 0 : 1);
        edits[i][j] = Math.min(replaced, 1 + Math.min(edits[i - 1][j], edits[i][j - 1]));
        if (i > 1
            && j > 1
            && one.charAt(i - 1) == other.charAt(j - 2)
            && one.charAt(i - 2) == other.charAt(j - 1)) {
          edits[i][j] = Math.min(edits[i][j], edits[i - 2][j - 2] + 1);
        }
      }
    }
    return edits[one.length()][other.length()];
  }
}
