// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.report;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/**
 * How thoroughly a kit tests an implementation. The level changes only sizes and numbers of
 * repetitions: every test runs at every level.
 */
public enum Level {
  /** A quick run for every build, which takes at most half a minute. */
  SMOKE,
  /** A thorough run for a release, which takes at most five minutes. */
  FULL;

  /** The system property that sets the level, {@code cairn.level}. */
  public static final String PROPERTY = "cairn.level";

  /** Returns the test level configured for this process. The default is {@link #SMOKE}. */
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

  /** The level's name as it is written on the command line. */
  public String words() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns the first argument at level {@link #SMOKE}, and the second at level {@link #FULL}. */
  public int pick(int smoke, int full) {
    return switch (this) {
      case SMOKE -> smoke;
      case FULL -> full;
    };
  }
}
