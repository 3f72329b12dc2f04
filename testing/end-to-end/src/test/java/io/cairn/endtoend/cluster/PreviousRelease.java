// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Assumptions;

/**
 * The previous release, built from the repository's history and kept in {@code target}. {@code
 * -Dcairn.previous.home=DIRECTORY} names an installation to use instead.
 */
final class PreviousRelease {
  private static final String COMMIT = "d97cdd7083c9aa5abb9bf987c2c591bfba6adbb4";
  private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
  private static final Path TREE = ROOT.resolve("target/previous-release/" + COMMIT);
  private static final Path LOG = TREE.resolve("output.log");

  private PreviousRelease() {}

  /**
   * Returns the release's launcher. If the checkout lacks the commit, the test is skipped; with
   * {@code -Dcairn.previous.required=true} it fails.
   */
  static Path launcher() throws Exception {
    String home = System.getProperty("cairn.previous.home");
    if (home != null) {
      return Path.of(home, "bin/cairn");
    }
    Path complete = TREE.resolve("complete");
    if (!Files.exists(complete)) {
      build();
      Files.createFile(complete);
    }
    return TREE.resolve("distribution/target/cairn/bin/cairn");
  }

  private static void build() throws Exception {
    ClusterMember.deleteTree(TREE);
    Files.createDirectories(TREE);
    if (!Files.exists(ROOT.resolve(".git")) || run(ROOT, "git", "cat-file", "-e", COMMIT) != 0) {
      String reason = "the checkout lacks the previous release, " + COMMIT + "; fetch the history";
      assertThat(Boolean.getBoolean("cairn.previous.required")).withFailMessage(reason).isFalse();
      Assumptions.abort(reason);
    }
    require(ROOT, "git", "archive", "--output=" + TREE.resolve("source.tar"), COMMIT);
    require(TREE, "tar", "-xf", "source.tar");
    require(TREE, "./build", "server");
  }

  private static void require(Path directory, String... command) throws Exception {
    int status = run(directory, command);
    assertThat(status).as("%s:%n%s", List.of(command), Files.readString(LOG)).isZero();
  }

  private static int run(Path directory, String... command) throws Exception {
    ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    Process process = builder.redirectErrorStream(true).redirectOutput(LOG.toFile()).start();
    try {
      return process.waitFor();
    } catch (InterruptedException e) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
      throw e;
    }
  }
}
