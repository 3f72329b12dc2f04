// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.client.CairnClient;
import io.cairn.distribution.EmbeddedServer;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class EmbeddedPortTest {
  private static final String SERVING = "serving client traffic";

  @TempDir Path directory;

  @Test
  void portOpensOnlyWhenItsUrlIsAskedFor() throws Exception {
    try (EmbeddedServer server = start("--name=private")) {
      server.client().put("a", "1");
      assertThat(log()).doesNotContain(SERVING);

      URI url = server.clientUrl();

      assertThat(server.clientUrl()).isEqualTo(url);
      try (CairnClient remote = CairnClient.connect(url.toString())) {
        assertThat(remote.get("a").orElseThrow().value()).isEqualTo("1");
      }
    }
    assertThat(log()).containsOnlyOnce(SERVING);
  }

  @Test
  void closedServerOpensNoPort() throws Exception {
    EmbeddedServer server = start("--name=closed");
    server.close();

    assertThat(server.clientUrl().getPort()).isZero();
  }

  @Test
  void namedAddressIsServedFromTheStart() throws Exception {
    start("--listen-client-urls=http://127.0.0.1:0").close();

    assertThat(log()).contains(SERVING);
  }

  private EmbeddedServer start(String option) throws Exception {
    return EmbeddedServer.start(
        "--data-dir=" + directory.resolve("data"),
        "--backend=memory",
        "--log-outputs=" + directory.resolve("log"),
        option);
  }

  private String log() throws Exception {
    return Files.readString(directory.resolve("log"));
  }
}
