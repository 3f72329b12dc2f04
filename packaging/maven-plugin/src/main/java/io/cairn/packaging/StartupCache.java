// SPDX-License-Identifier: Apache-2.0
package io.cairn.packaging;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Builds the JVM's ahead-of-time cache by running {@code cairn-training} on the packaged server.
 */
final class StartupCache {
  private static final String FILE = "cairn.aot";

  /** If the training run prints a line with this prefix, the line is shown in the build log. */
  private static final String WARNING = "training: ";

  private StartupCache() {}

  /**
   * Writes the cache into {@code lib}.
   *
   * @return the warnings of the training run
   */
  static List<String> record(Path home, List<String> arguments, Programs programs)
      throws IOException, InterruptedException {
    truncateTimes(home.resolve("lib"));
    Path scratch = Files.createTempDirectory("cairn-training");
    try {
      ProcessBuilder training =
          Programs.launcher(home, "cairn", arguments).directory(scratch.toFile());
      Map<String, String> environment = training.environment();
      environment.put("CAIRN_MAIN_CLASS", "io.cairn.training.Training");
      environment.put("CAIRN_JAVA_OPTIONS", "-XX:AOTCacheOutput=" + FILE);
      List<String> output = programs.run("the training run", training);
      if (!Files.exists(scratch.resolve(FILE))) {
        throw new IOException("the training run wrote no cache:\n" + String.join("\n", output));
      }
      Files.move(scratch.resolve(FILE), home.resolve("lib").resolve(FILE));
      return output.stream().filter(line -> line.startsWith(WARNING)).toList();
    } finally {
      FileTrees.delete(scratch);
    }
  }

  /**
   * The cache is valid only while each jar keeps its second. Java cuts the fraction off, but some
   * builders of images round it.
   */
  private static void truncateTimes(Path lib) throws IOException {
    for (Path file : FileTrees.list(lib)) {
      long seconds = Files.getLastModifiedTime(file).to(TimeUnit.SECONDS);
      Files.setLastModifiedTime(file, FileTime.from(seconds, TimeUnit.SECONDS));
    }
  }
}
