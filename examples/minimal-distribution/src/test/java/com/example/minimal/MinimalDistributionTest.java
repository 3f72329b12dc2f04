// SPDX-License-Identifier: Apache-2.0
package com.example.minimal;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.distribution.Distribution;
import io.cairn.distribution.EmbeddedServer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The minimal distribution has its four plugins, and serves with them. */
final class MinimalDistributionTest {
  @TempDir Path directory;

  @Test
  void onlyTheListedPluginsAreInstalled() {
    assertThat(Distribution.installed().plugins())
        .extracting(plugin -> plugin.descriptor().name())
        .containsExactlyInAnyOrder("grpc", "lmdb", "peer-grpc", "raft");
  }

  @Test
  void memberStoresAKey() throws Exception {
    try (EmbeddedServer server =
        EmbeddedServer.start(
            "--data-dir=" + directory.resolve("data"),
            "--log-outputs=" + directory.resolve("log"))) {
      server.client().put("greeting", "hello");

      assertThat(server.client().get("greeting").orElseThrow().value()).isEqualTo("hello");
    }
  }
}
