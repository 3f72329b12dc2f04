// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Selects the flaws to plant in a test run. The run checks that a kit detects these flaws.
 *
 * <p>By default, a run picks a few flaws at random, with a seed from {@link Seeds}. {@code
 * -Dcairn.flaws=all} tries every flaw, and {@code -Dcairn.flaws=A,B} tries only the named ones.
 */
public final class PlantedFlaws {
  private PlantedFlaws() {}

  /**
   * Returns the flaws to plant in this test run.
   *
   * @param flaws all flaws
   * @param drawn how many flaws to pick at random if {@code cairn.flaws} is not set
   */
  public static <F extends Enum<F>> Stream<F> ofThisRun(Class<F> flaws, int drawn) {
    String asked = System.getProperty("cairn.flaws");
    if (asked == null) {
      List<F> shuffled = new ArrayList<>(List.of(flaws.getEnumConstants()));
      Collections.shuffle(shuffled, new Random(Seeds.ofThisRun().findFirst().orElseThrow()));
      return shuffled.stream().limit(drawn);
    }
    return asked.equals("all")
        ? Stream.of(flaws.getEnumConstants())
        : Arrays.stream(asked.split(",")).map(name -> Enum.valueOf(flaws, name));
  }
}
