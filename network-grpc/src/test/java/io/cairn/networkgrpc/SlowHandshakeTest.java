// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.tls.TlsEngines;
import io.cairn.spi.tls.TlsIdentity;
import io.cairn.spi.tls.TlsProvider;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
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

  private record ClientEngines(SSLContext context) implements TlsProvider, TlsEngines {
    @Override
    public Runnable whenRevoked(SSLSession session, Runnable close) {
      return () -> {}; // The certificates of this test never change.
    }

    @Override
    public TlsEngines open(Role role) {
      return this;
    }

    @Override
    public void refresh() {
      // There are no files.
    }

    @Override
    public SSLEngine engine(String remoteHost, int remotePort) {
      SSLEngine engine = context.createSSLEngine(remoteHost, remotePort);
      engine.setUseClientMode(true);
      return engine;
    }

    @Override
    public Optional<TlsIdentity> identify(SSLSession session) {
      return Optional.empty();
    }

    @Override
    public boolean hasPeerCas() {
      return false;
    }

    @Override
    public boolean admitsClientsAsPeers() {
      return false;
    }
  }
}
