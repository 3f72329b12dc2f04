// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * The archive has exactly the expected content, so a new transitive dependency fails this test. The
 * Java runtime and platform-specific libraries are not compared.
 */
@EnabledOnOs(value = OS.LINUX, disabledReason = "the package is built only on Linux")
final class DistributionContentsTest {
  private static final String LIST = "distribution-contents.txt";
  private static final String CACHE = "lib/cairn.aot";

  @Test
  void theDistributionHoldsTheFilesOfTheListAndNoOthers() throws IOException {
    List<String> expected = new ArrayList<>(listed());
    if (System.getProperty("cairn.archive", "none").equals("none") && !files().contains(CACHE)) {
      expected.removeAll(List.of(CACHE, "SHA256SUMS")); // Only a complete package has these.
    }

    assertThat(files()).containsExactlyElementsOf(expected);
  }

  /**
   * These modules are looked up by name at run time, so no build step would notice their absence.
   */
  @Test
  void runtimeHasTheModulesThatNoClassNames() throws IOException {
    assertThat(Files.readString(home().resolve("runtime/release")))
        .contains("jdk.management", "jdk.naming.dns");
  }

  private static Path home() {
    return Objects.requireNonNull(
        Objects.requireNonNull(ServerProcess.launcher().getParent()).getParent());
  }

  /** Paths without versions and platforms, sorted. */
  private static NavigableSet<String> files() throws IOException {
    Path home = home();
    NavigableSet<String> files = new TreeSet<>();
    try (Stream<Path> found = Files.walk(home)) {
      found
          .filter(Files::isRegularFile)
          .map(file -> home.relativize(file).toString())
          .filter(file -> !file.startsWith("runtime/") && !file.startsWith("lib/native/"))
          .map(file -> file.replaceFirst("-[0-9].*[.]jar$", ".jar"))
          .forEach(files::add);
    }
    return files;
  }

  private static List<String> listed() throws IOException {
    try (InputStream list = DistributionContentsTest.class.getResourceAsStream(LIST)) {
      return new String(Objects.requireNonNull(list).readAllBytes(), UTF_8).lines().toList();
    }
  }
}
