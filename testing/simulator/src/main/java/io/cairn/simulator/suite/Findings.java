// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.suite;

import io.cairn.simulator.check.Violation;
import io.cairn.simulator.history.HistoryText;
import io.cairn.simulator.run.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Writes the information needed to debug a failed run. */
public final class Findings {
  private static final Path DIRECTORY = Path.of("target", "simulations");
  private static final int SHOWN = 5;

  private Findings() {}

  /**
   * Writes the schedule, the last events and the history of a failed run to files. The files are
   * named after the seed, and are under {@code target/simulations} in the working directory.
   *
   * @return a summary: the seed, the first violations, and the location of the files
   */
  public static List<String> write(Outcome outcome) throws IOException {
    long seed = outcome.plan().seed();
    List<String> lines = new ArrayList<>();
    lines.add("FAILED seed " + seed + (outcome.plan().hasIncidents() ? " --operator" : ""));
    for (Violation violation : outcome.violations().stream().limit(SHOWN).toList()) {
      lines.add("  " + violation);
    }
    Files.createDirectories(DIRECTORY);
    Path schedule = DIRECTORY.resolve(seed + ".schedule");
    Files.write(schedule, outcome.plan().format());
    Files.write(DIRECTORY.resolve(seed + ".trace"), outcome.trace());
    Files.write(DIRECTORY.resolve(seed + ".history"), HistoryText.format(outcome.history()));
    lines.add("  see " + schedule + ", and .trace and .history files in the same directory");
    return lines;
  }
}
