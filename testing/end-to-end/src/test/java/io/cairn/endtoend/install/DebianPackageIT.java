// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.endtoend.ServerProcess;
import io.cairn.environment.FreePorts;
import io.cairn.environment.Release;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Builds and installs the package, runs it as its systemd unit specifies, and purges it. The test
 * uses a disposable copy of this machine's Debian system.
 */
final class DebianPackageIT {
  private static final String SCRIPT =
      "src/test/resources/io/cairn/endtoend/install/debian-package.sh";

  @TempDir Path folder;

  @Test
  void packageInstallsRunsAndGoesWithoutTheData() throws Exception {
    int port = FreePorts.next();
    List<String> command =
        List.of(
            "unshare",
            "--mount",
            "/bin/sh",
            Path.of(SCRIPT).toAbsolutePath().toString(),
            Archive.home().toString(),
            folder.toString(),
            String.valueOf(port));

    var ended = ServerProcess.run(null, Map.of("PATH", "/usr/sbin:/usr/bin:/sbin:/bin"), command);

    assertThat(ended.exitCode()).as("%s", ended).isZero();
    assertThat(ended.lines())
        .containsSubsequence(
            "NOTICE: FAILED",
            "data directory: cairn 700",
            "options: root 600",
            "Local administrator <root@localhost>",
            "release: " + Release.current().name(),
            "the unit is valid",
            "its server answers: hello",
            "policy 0: daemon-reload try-restart stop",
            "policy 101: daemon-reload",
            "upgraded options: root 640",
            "the data in '/var/lib/cairn' and the user 'cairn' were kept; remove them if they"
                + " are no longer needed",
            "left: /var/lib/cairn");
  }
}
