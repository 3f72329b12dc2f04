// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.endtoend.Concurrent;
import io.cairn.endtoend.ServerProcess;
import io.cairn.environment.FreePorts;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The backend that the embedding guide recommends works without the libraries that the guide
 * excludes.
 */
@Concurrent
@Tag("soak")
final class SmallClassPathIT {
  private static final Pattern EXCLUDED =
      Pattern.compile("(?s)<exclusion>.*?<artifactId>(.*?)</artifactId>");

  @TempDir Path folder;

  @Test
  void serverRunsWithoutTheExcludedLibraries() throws Exception {
    int port = FreePorts.next();
    String url = "http://127.0.0.1:" + port;
    List<String> command =
        List.of(
            Path.of(System.getProperty("java.home"), "bin/java").toString(),
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow",
            "-Xmx200m",
            "-cp",
            classPath(),
            "io.cairn.distribution.Main",
            "--backend=lmdb",
            "--data-dir=" + folder.resolve("data"),
            "--listen-client-urls=" + url,
            "--advertise-client-urls=" + url,
            "--listen-peer-urls=http://127.0.0.1:0");

    try (ServerProcess server = ServerProcess.prepare(command, port, folder.resolve("log"))) {
      server.launch();
      server.awaitReady();
    }
  }

  private static String classPath() throws Exception {
    List<String> excluded =
        EXCLUDED
            .matcher(Files.readString(Path.of("../../docs/use/embed.md")))
            .results()
            .map(found -> found.group(1))
            .toList();
    List<String> all = List.of(System.getProperty("java.class.path").split(File.pathSeparator));
    List<String> kept =
        all.stream()
            .filter(jar ->
                excluded.stream().noneMatch(Path.of(jar).getFileName().toString()::startsWith))
            .toList();
    assertThat(all).hasSize(kept.size() + excluded.size());
    return String.join(File.pathSeparator, kept);
  }
}
