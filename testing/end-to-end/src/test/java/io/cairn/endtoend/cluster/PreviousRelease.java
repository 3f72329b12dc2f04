// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.environment.Release;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Assumptions;

/**
 * An earlier release, built from the repository's history and kept in {@code target}. An option
 * such as {@code -Dcairn.previous.R3=DIRECTORY} names an installation to use instead.
 */
public final class PreviousRelease {
  private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();

  private final String name;
  private final String commit;
  private final Path tree;
  private final Path log;

  public PreviousRelease(String name) {
    this.name = name;
    commit =
        Release.listAll().stream()
            .filter(each -> each.name().equals(name))
            .findFirst()
            .orElseThrow()
            .commit();
    tree = ROOT.resolve("target/previous-release/" + commit);
    log = tree.resolve("output.log");
  }

  /** The release before the one that these sources will become. */
  public static PreviousRelease latest() {
    return new PreviousRelease(Release.listAll().reversed().get(1).name());
  }

  public Path launcher() throws Exception {
    String home = System.getProperty("cairn.previous." + name);
    if (home != null) {
      return Path.of(home, "bin/cairn");
    }
    Path complete = tree.resolve("complete");
    if (!Files.exists(complete)) {
      require(sources(), "./build", "server");
      Files.createFile(complete);
    }
    return tree.resolve("distribution/target/cairn/bin/cairn");
  }

  /**
   * Returns the release's sources. If the checkout lacks the commit, the test fails, unless the
   * variable {@code CAIRN_WITHOUT_HISTORY} is {@code true}.
   */
  public Path sources() throws Exception {
    Path unpacked = tree.resolve("unpacked");
    if (Files.exists(unpacked)) {
      return tree;
    }
    ClusterMember.deleteTree(tree);
    Files.createDirectories(tree);
    if (!Files.exists(ROOT.resolve(".git")) || run(ROOT, "git", "cat-file", "-e", commit) != 0) {
      String reason = "the checkout lacks the previous release, " + commit;
      assertThat(System.getenv("CAIRN_WITHOUT_HISTORY"))
          .withFailMessage(
              "%s; run 'git fetch --unshallow', or set CAIRN_WITHOUT_HISTORY=true to skip the"
                  + " upgrade test",
              reason)
          .isEqualTo("true");
      Assumptions.abort(reason);
    }
    require(ROOT, "git", "archive", "--output=" + tree.resolve("source.tar"), commit);
    require(tree, "tar", "-xf", "source.tar");
    Files.createFile(unpacked);
    return tree;
  }

  private void require(Path directory, String... command) throws Exception {
    int status = run(directory, command);
    assertThat(status).as("%s:%n%s", List.of(command), Files.readString(log)).isZero();
  }

  private int run(Path directory, String... command) throws Exception {
    ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    Process process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      return process.waitFor();
    } catch (InterruptedException e) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
      throw e;
    }
  }
}
