// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.endtoend.Concurrent;
import io.cairn.endtoend.ServerProcess;
import io.cairn.environment.Release;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An ordinary user installs the unpacked archive, updates it, and removes it. */
@Concurrent
final class InstallScriptIT {
  /**
   * Runs a command as an unprivileged user, with the archive at /mnt and the home directory at
   * /srv.
   */
  private static final String RUN_AS_ORDINARY_USER =
      """
      set -e
      mount --bind "$1" /mnt
      mount --bind "$2" /srv
      shift 2
      exec setpriv --reuid=65534 --regid=65534 --clear-groups \
        env -i HOME=/srv PATH=/usr/bin:/bin "$@"
      """;

  @TempDir Path folder;
  private Path home = Path.of("");
  private Path installed = Path.of("");

  @BeforeEach
  void makeHome() throws Exception {
    home = Files.createDirectory(folder.resolve("home"));
    installed = home.resolve(".local/lib/cairn");
    var _ = run("chown", "65534:65534", home.toString());
  }

  @Test
  void programsAreInstalledReplacedAndRemoved() throws Exception {
    Path archive = Archive.home();

    var first = asUser(archive, "/mnt/install.sh");
    var version = asUser(archive, "/srv/.local/bin/cairn", "--version");
    var _ = asUser(archive, "mkdir", "/srv/.local/lib/cairn/plugins");
    var _ = asUser(archive, "touch", "/srv/.local/lib/cairn/plugins/mine.jar");
    var again = asUser(archive, "/mnt/install.sh");
    var removed = asUser(archive, "/mnt/install.sh", "--uninstall");

    assertThat(first.exitCode()).as("%s", first).isZero();
    assertThat(first.lines())
        .containsExactly(
            "installed "
                + version.lines().stream()
                    .filter(line -> line.startsWith("Cairn "))
                    .findFirst()
                    .orElseThrow()
                    .replace(" Version:", "")
                + " (%s) in '/srv/.local/lib/cairn'".formatted(Release.current().name()),
            "add '/srv/.local/bin' to PATH, or start '/srv/.local/bin/cairn'");
    assertThat(again.lines()).isEqualTo(first.lines());
    assertThat(removed.lines())
        .containsExactly("removed Cairn from '/srv/.local/lib/cairn', except for 'plugins'");
    assertThat(installed).isDirectoryContaining("glob:**/plugins");
    assertThat(installed.resolve("plugins")).isDirectoryContaining("glob:**/mine.jar");
    assertThat(installed).isDirectoryNotContaining("glob:**/lib");
    assertThat(home.resolve(".local/bin")).isEmptyDirectory();
  }

  @Test
  @Tag("soak")
  void damagedArchiveIsNotInstalled() throws Exception {
    Path damaged = folder.resolve("damaged");
    // The copy uses hard links, except for the file that the test changes.
    var _ = run("cp", "-pRl", Archive.home().toString(), damaged.toString());
    Files.delete(damaged.resolve("LICENSE"));
    Files.writeString(damaged.resolve("LICENSE"), "free beer");

    var refused = asUser(damaged, "/mnt/install.sh");

    assertThat(refused.exitCode()).isEqualTo(1);
    assertThat(refused.lines().getFirst()).contains("not installed, because files are damaged");
    assertThat(refused.lines()).contains("LICENSE: FAILED");
    assertThat(home.resolve(".local/lib")).isEmptyDirectory();
  }

  /** The stub imitates GNU sha256sum in a Spanish locale. */
  @Test
  @Tag("soak")
  void languageOfTheUserDoesNotMatter() throws Exception {
    Path command = Files.createDirectory(home.resolve("bin")).resolve("sha256sum");
    Files.writeString(
        command,
        """
        #!/bin/sh
        [ "$LC_ALL" = C ] && exec /usr/bin/sha256sum "$@"
        /usr/bin/sha256sum "$@" | sed 's/: OK$/: La suma coincide/'
        """);
    assertThat(command.toFile().setExecutable(true, false)).isTrue();

    var installing =
        asUser(Archive.home(), "/usr/bin/env", "PATH=/srv/bin:/usr/bin:/bin", "/mnt/install.sh");

    assertThat(installing.exitCode()).as("%s", installing).isZero();
  }

  @Test
  @Tag("soak")
  void pluginsSurviveARunThatWasKilled() throws Exception {
    var _ = asUser(Archive.home(), "/mnt/install.sh");
    var _ = asUser(Archive.home(), "mkdir", "/srv/.local/lib/cairn/plugins");
    var _ = asUser(Archive.home(), "touch", "/srv/.local/lib/cairn/plugins/mine.jar");
    Files.move(installed, installed.resolveSibling("cairn.old"));

    var again = asUser(Archive.home(), "/mnt/install.sh");

    assertThat(again.exitCode()).as("%s", again).isZero();
    assertThat(installed.resolve("plugins")).isDirectoryContaining("glob:**/mine.jar");
  }

  private ServerProcess.Ended asUser(Path archive, String... command) throws Exception {
    List<String> all =
        new ArrayList<>(List.of("unshare", "--mount", "/bin/sh", "-c", RUN_AS_ORDINARY_USER, "sh"));
    all.addAll(List.of(archive.toAbsolutePath().toString(), home.toString()));
    all.addAll(List.of(command));
    return run(all.toArray(String[]::new));
  }

  private static ServerProcess.Ended run(String... command) throws Exception {
    return ServerProcess.run(
        null, Map.of("PATH", "/usr/sbin:/usr/bin:/sbin:/bin"), List.of(command));
  }
}
