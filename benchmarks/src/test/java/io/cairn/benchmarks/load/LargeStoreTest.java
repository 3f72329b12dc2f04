// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.junit.CairnStore;
import java.net.InetSocketAddress;
import java.net.URI;
import org.junit.jupiter.api.Test;

@CairnStore
final class LargeStoreTest {
  @Test
  void listsAndWatchersReceiveEverything(URI server) {
    try (LargeStore store =
        new LargeStore(new InetSocketAddress(server.getHost(), server.getPort()), 11)) {
      store.fillAndAge();
      store.update(3);

      assertThat(store.list()).isEqualTo(1000);
      assertThat(store.resumeWatchers(3)).isEqualTo(60);
      store.deleteHalf();
      assertThat(store.list()).isEqualTo(500);
    }
  }
}
