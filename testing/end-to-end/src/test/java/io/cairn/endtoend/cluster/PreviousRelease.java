// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.environment.Release;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Assumptions;

/**
 * The previous release, built from the repository's history and kept in {@code target}. An option
 * such as {@code -Dcairn.previous.R9=DIRECTORY} names an installation to use instead.
 */
public final class PreviousRelease {
  private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
  private static final String COMMIT = Release.previous().commit();
  private static final Path TREE = ROOT.resolve("target/previous-release/" + COMMIT);
  private static final Path LOG = TREE.resolve("output.log");

  private PreviousRelease() {}

  public static Path launcher() throws Exception {
    String home = System.getProperty("cairn.previous." + Release.previous().name());
    if (home != null) {
      return Path.of(home, "bin/cairn");
    }
    Path complete = TREE.resolve("complete");
    if (!Files.exists(complete)) {
      require(sources(), "./build", "server");
      Files.createFile(complete);
    }
    return TREE.resolve("distribution/target/cairn/bin/cairn");
  }

  /**
   * Returns the release's sources. If the checkout lacks the commit, the test fails, unless the
   * variable {@code CAIRN_WITHOUT_HISTORY} is {@code true}.
   */
  public static Path sources() throws Exception {
    Path unpacked = TREE.resolve("unpacked");
    if (Files.exists(unpacked)) {
      return TREE;
    }
    ClusterMember.deleteTree(TREE);
    Files.createDirectories(TREE);
    if (!Files.exists(ROOT.resolve(".git")) || run(ROOT, "git", "cat-file", "-e", COMMIT) != 0) {
      String reason = "the checkout lacks the previous release, " + COMMIT;
      assertThat(System.getenv("CAIRN_WITHOUT_HISTORY"))
          .withFailMessage(
              "%s; run 'git fetch --unshallow', or set CAIRN_WITHOUT_HISTORY=true to skip the"
                  + " upgrade test",
              reason)
          .isEqualTo("true");
      Assumptions.abort(reason);
    }
    require(ROOT, "git", "archive", "--output=" + TREE.resolve("source.tar"), COMMIT);
    require(TREE, "tar", "-xf", "source.tar");
    Files.createFile(unpacked);
    return TREE;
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
