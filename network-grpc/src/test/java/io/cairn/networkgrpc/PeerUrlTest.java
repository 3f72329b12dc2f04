// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

final class PeerUrlTest {
  @Test
  void hostIsNameOrAddress() {
    assertThat(PeerUrl.parse("https://m1.example.com:2380"))
        .isEqualTo(new PeerUrl(true, "m1.example.com", 2380));
    assertThat(PeerUrl.parse("http://[::1]:2380")).isEqualTo(new PeerUrl(false, "::1", 2380));
  }

  /** Host names of containers may contain underscores, which Java's URL parser rejects. */
  @Test
  void hostMayHaveAnUnderscore() {
    assertThat(PeerUrl.parse("http://shop_etcd_1:2380"))
        .isEqualTo(new PeerUrl(false, "shop_etcd_1", 2380));
  }

  @Test
  void urlsWithoutHostOrPortAreRefused() {
    for (String wrong :
        new String[] {"http://etcd_1", "http://:2380", "unix://etcd_1:2380", "http://a_b:99999"}) {
      assertThatThrownBy(() -> PeerUrl.parse(wrong))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining(wrong);
    }
  }
}
