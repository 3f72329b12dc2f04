// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The JVM links the classes of the ahead-of-time cache before it calls the server. Whatever these
 * classes refer to and the cache lacks is then read from jars, at every start: a library in a
 * signed jar has cost a quarter of a second.
 */
final class AotCacheTest {
  private static final long SECONDS_MAX = 60;

  /** Netty's adapters to native libraries that are not in the distribution; no cache takes them. */
  private static final String WITHOUT_LIBRARY = "io.netty.handler.ssl.";

  /** What the help itself needs. */
  private static final String HELP = "io.cairn.distribution.";

  @Test
  void nothingIsReadFromJarsBeforeTheServerBegins(@TempDir Path folder) throws Exception {
    Path log = folder.resolve("classes.log");
    ProcessBuilder help = new ProcessBuilder(ServerProcess.launcher().toString(), "--help");
    help.environment().put("CAIRN_JAVA_OPTIONS", "-Xlog:class+load:file=" + log);
    Process process =
        help.redirectOutput(new File("/dev/null")).redirectError(new File("/dev/null")).start();

    assertThat(process.waitFor(SECONDS_MAX, TimeUnit.SECONDS)).isTrue();
    assertThat(process.exitValue()).isZero();
    assertThat(loaded(log, "shared objects file"))
        .hasSizeGreaterThan(1000)
        .as("the client of the training run stays out of the cache")
        .doesNotContain("io.grpc.internal.ManagedChannelImpl");
    assertThat(loaded(log, "file:"))
        .filteredOn(name -> !name.startsWith(WITHOUT_LIBRARY) && !name.startsWith(HELP))
        .isEmpty();
  }

  /** Machine code would be for the processor of the build, and crash on an older one. */
  @Test
  void cacheHoldsNoMachineCode(@TempDir Path folder) throws Exception {
    Path log = folder.resolve("code.log");
    String options = "-XX:+AOTAdapterCaching -XX:+AOTStubCaching -Xlog:aot+codecache*:file=" + log;

    var help =
        ServerProcess.run(
            folder,
            Map.of("CAIRN_JAVA_OPTIONS", options),
            List.of(ServerProcess.launcher().toAbsolutePath().toString(), "--help"));

    assertThat(help.exitCode()).isZero();
    assertThat(log).content().contains("AOT Code Cache is empty");
  }

  /** The cache has the manifest of each jar, and every start parses them. */
  @Test
  void manifestsAreSmall() throws Exception {
    List<Path> jars;
    try (Stream<Path> files = Files.list(ServerProcess.launcher().resolveSibling("../lib"))) {
      jars = files.filter(file -> file.toString().endsWith(".jar")).toList();
    }

    assertThat(jars).isNotEmpty();
    for (Path jar : jars) {
      try (JarFile file = new JarFile(jar.toFile())) {
        Manifest manifest = file.getManifest();
        assertThat(manifest == null ? 0 : manifest.getEntries().size())
            .as("sections in the manifest of %s", jar)
            .isLessThan(100);
      }
    }
  }

  /** The names of the classes that came from {@code source}. */
  private static List<String> loaded(Path log, String source) throws Exception {
    try (Stream<String> lines = Files.lines(log)) {
      return lines
          .filter(line -> line.contains(" source: " + source))
          .map(line -> line.replaceAll("^(\\[[^]]*])+ ?| source: .*$", ""))
          .toList();
    }
  }
}
