// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import io.cairn.conformancetests.report.Level;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * The seeds of randomized tests.
 *
 * <p>Every run draws fresh seeds, to try new cases. To replay a failed test, pass the option {@code
 * -Dcairn.seed=...} that appears in the test's name. {@code -Dcairn.seeds=n} sets the number of
 * seeds (the default is higher with {@code -Dcairn.level=full}). {@code -Dcairn.run=text} derives
 * the seeds from a string, such as a commit and a run number, so that a whole run can be repeated.
 * The environment variable {@code CAIRN_RUN} does the same.
 */
public final class Seeds {
  private static final int DRAWN = Level.ofThisRun().pick(3, 20);

  /**
   * All seeds are derived from this number. The whole test run shares it, so that all tests see the
   * same seeds.
   */
  private static final long BASE = base();

  private Seeds() {}

  /**
   * Returns the seeds for this test run. Parameterized tests use this method as their {@code
   * MethodSource}.
   */
  public static Stream<Long> ofThisRun() {
    String replayed = System.getProperty("cairn.seed");
    if (replayed != null) {
      return Stream.of(Long.decode(replayed));
    }
    SplittableRandom random = new SplittableRandom(BASE);
    // Seeds are not negative, so that they are easy to copy and never look like an option.
    return random.longs(Integer.getInteger("cairn.seeds", DRAWN), 0, Long.MAX_VALUE).boxed();
  }

  /** The number from which the seeds of this run are derived; not negative. */
  public static long baseOfThisRun() {
    return BASE & Long.MAX_VALUE;
  }

  private static long base() {
    String run = System.getProperty("cairn.run", System.getenv("CAIRN_RUN"));
    if (run == null) {
      return new SplittableRandom().nextLong();
    }
    long base = 0;
    for (int i = 0; i < run.length(); i++) {
      base = 31 * base + run.charAt(i);
    }
    return base;
  }
}
