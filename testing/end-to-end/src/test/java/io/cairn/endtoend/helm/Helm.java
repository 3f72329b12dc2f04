// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.helm;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * Runs Helm with {@code home} as its home directory, so that it sees none of the developer's
 * clusters.
 */
public record Helm(Path home) {
  public static final String CHART = "../../distribution/helm/cairn";

  /** Returns the option that selects one of the chart's files of test values. */
  static String values(String variant) {
    return "--values=" + CHART + "/ci/" + variant + "-values.yaml";
  }

  /**
   * Returns the standard output of a command.
   *
   * @throws IOException with the error output if the command fails, or if the API server warns
   */
  public String run(String... arguments) throws IOException, InterruptedException {
    Path errors = home.resolve("helm.err");
    ProcessBuilder builder =
        new ProcessBuilder(Stream.concat(Stream.of("helm"), Stream.of(arguments)).toList())
            .redirectError(errors.toFile());
    builder.environment().clear();
    builder.environment().put("HOME", home.toString());
    builder.environment().put("GOGC", "400"); // Fewer collections save a quarter of a short run.
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    if (process.waitFor() != 0 || Files.readString(errors).contains("Warning")) {
      throw new IOException(Files.readString(errors) + output);
    }
    return output;
  }
}
