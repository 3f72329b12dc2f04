// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator;

import io.cairn.conformancetests.Seeds;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Supplies fixed seeds plus fresh ones, so that every run also covers new cases. */
public final class RunSeeds {
  private RunSeeds() {}

  /**
   * Returns the seeds 1 to {@code repeated} plus this run's fresh seeds. In a replay, returns only
   * the replayed seed.
   */
  public static Stream<Long> with(int repeated) {
    return System.getProperty("cairn.seed") != null
        ? Seeds.ofThisRun()
        : Stream.concat(LongStream.rangeClosed(1, repeated).boxed(), Seeds.ofThisRun());
  }
}
