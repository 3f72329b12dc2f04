// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The JVM loads all classes of the start-up cache before it calls the server. {@code
 * -Xlog:aot=warning} in the training run says why a class was left out.
 */
@Concurrent
final class AotCacheIT {
  private static final long SECONDS_MAX = 60;

  @Test
  void cacheIsUsedAndHoldsTheClassesOfAStart(@TempDir Path folder) throws Exception {
    Path log = folder.resolve("classes.log");
    ProcessBuilder help = new ProcessBuilder(ServerProcess.launcher().toString(), "--help");
    help.environment().put("CAIRN_JAVA_OPTIONS", "-Xlog:class+load:file=" + log);
    Process process =
        help.redirectOutput(new File("/dev/null")).redirectError(new File("/dev/null")).start();

    assertThat(process.waitFor(SECONDS_MAX, TimeUnit.SECONDS)).isTrue();
    assertThat(process.exitValue()).isZero();
    assertThat(loaded(log, "shared objects file"))
        .hasSizeGreaterThan(1000)
        .contains("org.bouncycastle.asn1.pkcs.PrivateKeyInfo", "dagger.internal.DoubleCheck")
        .as("the client of the training run stays out of the cache")
        .doesNotContain("io.grpc.internal.ManagedChannelImpl");
    assertThat(loaded(log, "file:")).noneMatch(name -> name.startsWith("org.bouncycastle."));
  }

  /** Cached machine code would target the build machine's CPU, and would crash on an older CPU. */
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
