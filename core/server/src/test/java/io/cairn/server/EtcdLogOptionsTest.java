// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.server.config.Configuration;
import io.cairn.server.config.InitialUsers;
import io.cairn.server.process.LogOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Options of an etcd that rotates its log. */
final class EtcdLogOptionsTest {
  @TempDir Path directory;

  @Test
  void missingDirectoryIsCreated() throws IOException {
    Path file = directory.resolve("var/log/etcd.log");
    List<String> flags = List.of("--enable-log-rotation", "--log-outputs=" + file);

    ServerCommand.open(Configuration.read(flags, Map.of()).resolve().get(LogOptions.LOG))
        .info("hello");

    assertThat(file).content().contains("hello");
  }

  @Test
  void migrationCopiesNoOptionThatFailsOrClosesTheStore() throws IOException {
    String page = Files.readString(Path.of("../../docs/operate/migrate.md"));
    var filters = Pattern.compile("/etc/default/etcd \\| grep -vE '([^']+)'").matcher(page);

    assertThat(filters.results())
        .hasSize(2)
        .allSatisfy(filter -> {
          var variables =
              new HashMap<>(
                  Map.of(
                      "ETCD_LOG_OUTPUTS",
                      "etcd.log",
                      "ETCD_ENABLE_LOG_ROTATION",
                      "true",
                      "ETCD_ROOT_PASSWORD",
                      "ignored by etcd"));
          variables.keySet().removeIf(Pattern.compile(filter.group(1)).asPredicate());
          assertThat(Configuration.read(List.of(), variables).resolve().get(InitialUsers.REQUESTS))
              .isEmpty();
        });
  }
}
