// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks.program;

import com.google.gson.GsonBuilder;
import com.google.gson.JsonNull;
import com.google.gson.JsonPrimitive;
import com.google.gson.JsonSerializer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine;

/**
 * Helper methods that run this module's programs, validate their options and write their results.
 */
public final class Program {
  /** The separator in options that take a list. */
  public static final String COMMA = "\\s*,\\s*";

  /** Writes a missing figure (NaN) as null, because JSON cannot represent NaN. */
  private static final JsonSerializer<Double> FIGURE =
      (value, _, _) -> Double.isFinite(value) ? new JsonPrimitive(value) : JsonNull.INSTANCE;

  private Program() {}

  /** Returns a parser whose exit status is 1 if the run fails, and 2 if an option is invalid. */
  public static CommandLine of(Callable<Integer> command) {
    return new CommandLine(command)
        .setExpandAtFiles(false)
        .setOverwrittenOptionsAllowed(true)
        .setAllowOptionsAsOptionParameters(true)
        .setUsageHelpWidth(110)
        .setUsageHelpLongOptionsMaxWidth(30)
        .setParameterExceptionHandler((e, _) -> {
          e.getCommandLine().getErr().println(e.getMessage() + "; --help lists the options");
          return 2;
        })
        .setExecutionExceptionHandler((e, line, _) -> {
          switch (e) {
            case UsageException _ -> line.getErr().println(e.getMessage());
            case IOException _ -> line.getErr().println("the run has failed: " + e.getMessage());
            default -> throw e;
          }
          return e instanceof UsageException ? 2 : 1;
        });
  }

  /** Returns the value of an option, which must be from {@code min} to {@code max}. */
  public static int within(String option, int value, int min, int max) throws UsageException {
    if (value < min || value > max) {
      throw new UsageException(
          "option '%s' must be from %d to %d, not %d".formatted(option, min, max, value));
    }
    return value;
  }

  /** Returns the value of an option, which must be finite and at least {@code min}. */
  public static double atLeast(String option, double value, double min) throws UsageException {
    if (!Double.isFinite(value) || value < min) {
      throw new UsageException(
          "option '%s' must be at least %s, not %s".formatted(option, min, value));
    }
    return value;
  }

  /** Writes maps, lists, strings and numbers to a file as indented JSON. */
  public static void writeJson(Path file, Object figures) throws IOException {
    GsonBuilder gson = new GsonBuilder().registerTypeAdapter(Double.class, FIGURE).serializeNulls();
    Files.writeString(
        file, gson.setPrettyPrinting().disableHtmlEscaping().create().toJson(figures) + "\n");
  }
}
