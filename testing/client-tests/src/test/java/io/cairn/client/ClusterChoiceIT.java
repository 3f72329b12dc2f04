// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.distribution.EmbeddedServer;
import io.cairn.distribution.StartException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a client does if its endpoints belong to different clusters. */
@Tag("soak")
final class ClusterChoiceIT {
  private final String ownUrl = RemoteSuite.freeUrl();
  private final String otherUrl = RemoteSuite.freeUrl();

  @TempDir Path directory;

  @Test
  void endpointsThatDisagreeAreRefused() throws Exception {
    try (EmbeddedServer own = start("own", ownUrl);
        EmbeddedServer other = start("other", otherUrl)) {
      own.client().put("k", "v");
      other.client().put("k", "v");

      assertThatThrownBy(this::connect).hasMessageContaining("must belong to one cluster");
    }
  }

  @Test
  void clientAvoidsAnotherClusterButFollowsTheSuccessorOfItsOwn() throws Exception {
    CairnClient connected;
    try (EmbeddedServer _ = start("own", ownUrl)) {
      connected = connect();
    }
    try (CairnClient cairn = connected;
        EmbeddedServer other = start("other", otherUrl)) {
      assertThatThrownBy(() -> cairn.get("k"))
          .hasMessageContaining(otherUrl.replace("http://", "") + " belongs to the cluster");

      try (EmbeddedServer successor = start("successor", ownUrl)) {
        cairn.put("k", "v");

        assertThat(successor.client().get("k")).isPresent();
        assertThat(other.client().get("k")).isEmpty();
      }
    }
  }

  private EmbeddedServer start(String name, String url) throws StartException {
    return Members.start(
        directory.resolve(name),
        "--initial-cluster-token=" + name,
        "--listen-client-urls=" + url,
        "--advertise-client-urls=" + url);
  }

  private CairnClient connect() {
    return CairnClient.builder()
        .endpoints(ownUrl + "," + otherUrl)
        .timeout(Duration.ofSeconds(10))
        .connect();
  }
}
