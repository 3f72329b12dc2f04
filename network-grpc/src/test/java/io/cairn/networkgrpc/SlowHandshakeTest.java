// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;

/** On an overloaded machine, a TLS handshake can take longer than two election timeouts. */
final class SlowHandshakeTest {
  private static final long SILENCE_MILLIS = 200;

  @Test
  void tlsHandshakeOutlastsAnAttemptWithoutTls() throws Exception {
    var self = new PeerIdentity(TestMember.CLUSTER, 1, 101, 1);
    var options =
        new PeerNetworkOptions(List.of(), null, 1 << 20, 1 << 22, 2000, SILENCE_MILLIS, 256);
    var engines = new ClientEngines(SSLContext.getDefault());
    engines.engine("localhost", 0).beginHandshake(); // Loads the JDK's classes in advance.
    try (TestMember one = new TestMember(self, options, null, engines).start();
        ServerSocket secure = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
        ServerSocket plain = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
      one.network.reach(2, List.of("https://127.0.0.1:" + secure.getLocalPort()));
      try (Socket slow = secure.accept()) {
        assertThat(slow.getInputStream().read()).as("a TLS handshake record").isEqualTo(0x16);

        one.network.reach(3, List.of("http://127.0.0.1:" + plain.getLocalPort()));
        one.events.await("lost 3");

        assertThat(one.events.startingWith("lost 2")).isEmpty();
      }
    }
  }
}
