// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.endtoend.ServerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the image's {@code etcdctl} with {@code echo} in place of the programs. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "the package is built only on Linux")
final class EntryPointTest {
  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({
    "endpoint health, added",
    "get snapshot, added",
    "put note 'last snapshot save ok', added",
    "snapshot save -, ours",
    "snapshot restore a.db, ours"
  })
  void addedEtcdctlRunsAllCommandsButBackups(String command, String program) throws Exception {
    String script =
        Files.readString(ServerProcess.launcher().resolveSibling("../share/container/etcdctl"))
            .replace("exec /opt/etcd/etcdctl", "exec echo added")
            .replace("/opt/cairn/bin/cairnutl", "echo ours")
            .replace("/opt/etcd/etcdctl", "/bin/true");
    Files.writeString(directory.resolve("etcdctl"), script);

    assertThat(
            ServerProcess.run(
                    directory, Map.of(), List.of("/bin/sh", "-c", "/bin/sh etcdctl " + command))
                .lines())
        .containsExactly(program + " " + command.replace("'", ""));
  }
}
