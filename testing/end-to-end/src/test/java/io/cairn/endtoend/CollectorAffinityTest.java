// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which threads of a server are kept on one processor. */
final class CollectorAffinityTest {
  private static final String PIN = "-Dio.cairn.distribution.pinCollector=true";
  private static final String ALLOWED = "Cpus_allowed_list:";

  @TempDir private Path folder;

  @Test
  void onTwoProcessorsOnlyTheThreadsOfAPauseArePinned() throws Exception {
    assumeTrue(Files.readString(Path.of("/sys/devices/system/cpu/online")).strip().equals("0-1"));
    assumeTrue(Runtime.getRuntime().availableProcessors() == 2);

    try (ServerProcess server = start("")) {
      Map<String, String> pinned = pinnedThreads(server);

      assertThat(pinned).containsOnlyKeys("VM Thread", "GC Thread#0");
      assertThat(pinned.get("VM Thread")).isIn("0", "1").isEqualTo(pinned.get("GC Thread#0"));
    }
  }

  /** Further workers would inherit the processor of the thread that starts them. */
  @Test
  void nothingIsPinnedIfTheOperatorChoosesTheNumberOfWorkers() throws Exception {
    try (ServerProcess server = start("-XX:ParallelGCThreads=2")) {
      assertThat(pinnedThreads(server)).isEmpty();
    }
  }

  @Test
  void serverRunsAndSaysSoIfPinningFails() throws Exception {
    try (ServerProcess server = start("-XX:+UseSerialGC " + PIN)) {
      assertThat(pinnedThreads(server)).isEmpty();
      assertThat(server.log()).contains("cannot pin the garbage collector");
    }
  }

  private ServerProcess start(String javaOptions) throws Exception {
    return ServerProcess.startWithin(
        "export CAIRN_JAVA_OPTIONS='" + javaOptions + "'", folder.resolve("data"));
  }

  /** The processors of each thread that may not use all that this process may, by its name. */
  private static Map<String, String> pinnedThreads(ServerProcess server) throws IOException {
    String all = processors(Path.of("/proc/thread-self"));
    Map<String, String> pinned = new TreeMap<>();
    try (DirectoryStream<Path> threads =
        Files.newDirectoryStream(Path.of("/proc/" + server.pid() + "/task"))) {
      for (Path thread : threads) {
        try {
          String processors = processors(thread);
          if (!processors.equals(all)) {
            pinned.put(Files.readString(thread.resolve("comm")).strip(), processors);
          }
        } catch (IOException e) {
          if (Files.exists(thread)) {
            throw e; // Otherwise the thread has ended, as those of the start do.
          }
        }
      }
    }
    return pinned;
  }

  private static String processors(Path thread) throws IOException {
    return Files.readAllLines(thread.resolve("status")).stream()
        .filter(line -> line.startsWith(ALLOWED))
        .map(line -> line.substring(ALLOWED.length()).strip())
        .findFirst()
        .orElseThrow();
  }
}
