// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.spi.store.AuthRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class InitialOptionsTest {
  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
"""
--initial-restore=archive                                                   | --archive-url
--initial-require-empty-archive                                             | --archive-url
--initial-restore-id=2                                                      | without --initial-restore
--initial-restore=a.db --initial-restore-options=to-revision=7              | bump-revision
--initial-restore=a.db --wal-dir=wal                                        | --wal-dir
--initial-restore=a.db --initial-cluster=default=http://a:1,b=http://b:1    | https peer URLs
--initial-restore=a.db --initial-cluster=default=https://a:1,b=https://b:1  | --auto-rejoin
""")
  void restoreThatCannotWorkIsRefused(String flags, String named) {
    assertThatThrownBy(() -> Configuration.read(List.of(flags.split(" ")), Map.of()).resolve())
        .hasMessageContaining(named);
  }

  @Test
  void rootPasswordMayComeFromAFile() throws IOException {
    Path file = Files.writeString(directory.resolve("password"), "first\n");

    ServerConfig config =
        Configuration.read(List.of(), Map.of("ETCD_ROOT_PASSWORD_FILE", file.toString())).resolve();

    assertThat(config.get(InitialUsers.REQUESTS).orElseThrow().get())
        .contains(new AuthRequest.UserAdd("root", "first", false))
        .endsWith(new AuthRequest.Enable());
  }

  @ParameterizedTest
  @CsvSource({"ETCD_ROOT_PASSWORD, root-password", "ETCD_INITIAL_RESTORE, initial-restore"})
  void configurationFileDoesNotHideAProtectingVariable(String variable, String option)
      throws IOException {
    Path file = Files.writeString(directory.resolve("conf.yml"), "name: a");

    assertThatThrownBy(
            () -> Configuration.read(List.of("--config-file=" + file), Map.of(variable, "x")))
        .hasMessageContaining(option);
  }
}
