// SPDX-License-Identifier: Apache-2.0
package io.cairn.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.UnknownHostException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PeerUrlMatchTest {
  private final PeerUrlMatch match =
      new PeerUrlMatch(host -> {
        if (host.equals("down")) {
          throw new UnknownHostException(host);
        }
        return "10.0.0.1";
      });

  @Test
  void namesOfOneAddressAreTheSamePlace() throws UnknownHostException {
    assertThat(match.isSame(List.of("http://m1:2380"), List.of("http://10.0.0.1:2380"))).isTrue();
    assertThat(match.isSame(List.of("http://m1:2380"), List.of("http://m1:2381"))).isFalse();
    assertThat(match.names(List.of("http://down:2380"), "http://m1:2380")).isFalse();
  }

  /** The host names of containers can contain underscores. */
  @Test
  void namesMayHaveUnderscores() throws UnknownHostException {
    assertThat(match.isSame(List.of("http://etcd_1:2380"), List.of("http://10.0.0.1:2380")))
        .isTrue();
    assertThat(match.isSame(List.of("http://etcd_1:2380"), List.of("http://10.0.0.1:2381")))
        .isFalse();
  }

  /** A peer may have such a URL. This member must still start. */
  @Test
  void urlsThatCannotBeParsedAreComparedAsTexts() throws UnknownHostException {
    assertThat(match.isSame(List.of("http://m1:2380"), List.of("unix://"))).isFalse();
    assertThat(match.isSame(List.of("unix://"), List.of("unix://"))).isTrue();
    assertThat(match.names(List.of("http://[x]:1"), "http://m1:2380")).isFalse();
  }
}
