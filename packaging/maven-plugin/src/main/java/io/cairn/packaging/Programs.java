// SPDX-License-Identifier: Apache-2.0
package io.cairn.packaging;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs the external programs of an {@link Assembly}. */
interface Programs {
  /** The time limit for one external program. Only a hung program reaches this limit. */
  int MINUTES_MAX = 15;

  /**
   * Runs a program and waits for it to exit.
   *
   * @param purpose a description of the task, for use in error messages
   * @return the lines of the program's output
   * @throws IOException if the program fails or hangs; the message includes the program's output
   */
  List<String> run(String purpose, ProcessBuilder program) throws IOException, InterruptedException;

  /** Prepares a launcher of the distribution in {@code home}. */
  static ProcessBuilder launcher(Path home, String name, List<String> arguments) {
    ProcessBuilder program = new ProcessBuilder(home.resolve("bin").resolve(name).toString());
    program.command().addAll(arguments);
    // The user's own settings could select a real cluster, or another Java runtime.
    program
        .environment()
        .keySet()
        .removeIf(key -> key.startsWith("ETCD_") || key.equals("CAIRN_JAVA_HOME"));
    return program;
  }

  /** Implements {@link #run} with a child process. */
  static List<String> execute(String purpose, ProcessBuilder program)
      throws IOException, InterruptedException {
    Path log = Files.createTempFile("cairn-packaging", ".log");
    try {
      Process process = program.redirectErrorStream(true).redirectOutput(log.toFile()).start();
      boolean exited;
      try {
        exited = process.waitFor(MINUTES_MAX, TimeUnit.MINUTES);
      } finally {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
      }
      String output = new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
      if (!exited) {
        throw new IOException(
            "%s did not finish in %d minutes:%n%s".formatted(purpose, MINUTES_MAX, output));
      }
      if (process.exitValue() != 0) {
        throw new IOException(
            "%s failed with exit code %d:%n%s".formatted(purpose, process.exitValue(), output));
      }
      return output.lines().toList();
    } finally {
      Files.delete(log);
    }
  }
}
