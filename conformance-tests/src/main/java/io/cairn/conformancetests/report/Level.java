// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.report;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/**
 * The thoroughness of a kit's run. The level changes only sizes and numbers of repetitions: every
 * test runs at every level.
 */
public enum Level {
  /** Takes at most half a minute, and suits every build. */
  SMOKE,
  /** Takes at most five minutes, and suits a release. */
  FULL;

  /** The system property that sets the level, {@code cairn.level}. */
  public static final String PROPERTY = "cairn.level";

  /** The level of this process; smoke by default. */
  public static Level ofThisRun() {
    String asked = System.getProperty(PROPERTY, SMOKE.words());
    return parse(asked)
        .orElseThrow(() ->
            new IllegalArgumentException(
                "-D" + PROPERTY + " must be 'smoke' or 'full', not '" + asked + "'"));
  }

  /** Parses {@code smoke} or {@code full}. */
  public static Optional<Level> parse(String words) {
    return Arrays.stream(values()).filter(level -> level.words().equals(words)).findAny();
  }

  /** The name of the level in options. */
  public String words() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns the size for this level. */
  public int pick(int smoke, int full) {
    return switch (this) {
      case SMOKE -> smoke;
      case FULL -> full;
    };
  }
}
