// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.spi.store.AuthRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class UsersFileAliasesTest {
  @TempDir Path folder;

  @Test
  void manyUsersShareTheirSettingsByAnAlias() throws IOException {
    assertThat(read("users:\n  root: &same {no-password: true}\n", 500, i -> "  u" + i + ": *same"))
        .contains(new AuthRequest.UserAdd("u499", "", true));
  }

  @Test
  void recursiveAliasIsRefusedWithItsLine() {
    assertThatThrownBy(() -> read("users: &all\n  root: *all\n", 0, _ -> ""))
        .hasMessageContainingAll("unknown key", "line 2");
  }

  private List<AuthRequest> read(String head, int count, IntFunction<String> line)
      throws IOException {
    String text = head + IntStream.range(0, count).mapToObj(line).collect(Collectors.joining("\n"));
    return UsersFile.read(Files.writeString(folder.resolve("users.yaml"), text), _ -> {});
  }
}
