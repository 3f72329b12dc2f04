// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.cairn.client.CairnClient;
import io.cairn.client.Keys;
import io.cairn.junit.CairnStore;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.zip.Deflater;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@CairnStore
final class LargeStoreTest {
  @Test
  void listsAndWatchersReceiveEverything(URI server) {
    try (LargeStore store = connect(server, 11, 33)) {
      store.fillAndAge();
      store.update(3);

      assertThat(store.list()).isEqualTo(1000);
      assertThat(store.resumeWatchers(3)).isEqualTo(60);
      store.deleteHalf();
      assertThat(store.list()).isEqualTo(500);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 33, 100})
  void valuesCompressToTheirRandomShare(int percent, URI server, CairnClient cairn) {
    try (LargeStore store = connect(server, 1, percent)) {
      store.fillAndAge();
    }
    byte[] value = cairn.list(Keys.all()).iterator().next().valueBytes();
    byte[] packed = new byte[2 * value.length];
    try (Deflater deflater = new Deflater()) {
      deflater.setInput(value);
      deflater.finish();

      assertThat(100.0 * deflater.deflate(packed) / value.length).isCloseTo(percent, within(5.0));
    }
  }

  private static LargeStore connect(URI server, int megabytes, int randomPercent) {
    return new LargeStore(
        new InetSocketAddress(server.getHost(), server.getPort()), megabytes, randomPercent);
  }
}
