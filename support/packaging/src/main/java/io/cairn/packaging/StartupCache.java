// SPDX-License-Identifier: Apache-2.0
package io.cairn.packaging;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Records the ahead-of-time cache while the packaged server runs {@code cairn-training}. */
final class StartupCache {
  private static final String FILE = "cairn.aot";

  /** Output lines of the training run that have this prefix are shown in the build log. */
  private static final String WARNING = "training: ";

  /**
   * The compile thresholds for training. The server's own thresholds are higher and would leave the
   * recorded profiles incomplete.
   */
  private static final String PROFILING =
      "-XX:Tier0InvokeNotifyFreqLog=7 -XX:Tier2InvokeNotifyFreqLog=11"
          + " -XX:Tier2BackedgeNotifyFreqLog=14";

  private StartupCache() {}

  /**
   * Writes the cache into {@code lib}.
   *
   * @return the warnings of the training run
   */
  static List<String> record(Path home, List<String> arguments, Programs programs)
      throws IOException, InterruptedException {
    Path scratch = Files.createTempDirectory("cairn-training");
    try {
      List<String> command = new ArrayList<>(List.of(home.resolve("bin/cairn").toString()));
      command.addAll(arguments);
      ProcessBuilder training = new ProcessBuilder(command).directory(scratch.toFile());
      Map<String, String> environment = training.environment();
      // Remove the user's own settings, which could point the training run at a real cluster.
      environment.keySet().removeIf(name -> name.startsWith("ETCD_"));
      environment.put("CAIRN_MAIN_CLASS", "io.cairn.training.Training");
      environment.put("CAIRN_JAVA_OPTIONS", "-XX:AOTCacheOutput=" + FILE + " " + PROFILING);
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
}
