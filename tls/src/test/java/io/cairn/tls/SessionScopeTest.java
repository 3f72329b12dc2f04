// SPDX-License-Identifier: Apache-2.0
package io.cairn.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.certificates.CertificatePool;
import io.cairn.certificates.TrustedCas;
import io.cairn.conformancetests.tls.EnginePair;
import io.cairn.spi.tls.TlsProvider.Role;
import io.cairn.tls.TlsOptions.Checks;
import io.cairn.tls.TlsOptions.Port;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client can resume a session only if a full handshake would also admit that client. */
final class SessionScopeTest {
  private final TestChain chain = new TestChain();
  private Instant now = Instant.now();
  private int verifications;

  @TempDir Path directory;

  /** A listener, and a client that resumes its session whenever it can. */
  private final class Connections {
    private final SslContextFactory factory;
    private final SessionScope scope;
    private final SSLContext client = chain.presenter();
    private final String version;

    Connections(String version, boolean checksAddress) throws IOException {
      CertificateAuthority ca = CertificateAuthority.create("member", 1);
      Checks checks = new Checks(true, List.of(), List.of(), checksAddress, false);
      Port own = new CertificateFolder(directory).write(ca, ca).port(checks);
      Port port =
          new Port(own.listener(), own.dialer(), Optional.empty(), Optional.empty(), checks);
      this.factory =
          SslContextFactory.of(
              Role.PEER_LISTENER,
              new TlsOptions(port, port, Protocols.DEFAULT),
              new CountingCas(),
              () -> now);
      this.scope = factory.load(factory.read());
      this.version = version;
    }

    void connectFrom(String address) throws IOException {
      SSLEngine engine = client.createSSLEngine("localhost", 1);
      engine.setUseClientMode(true);
      engine.setEnabledProtocols(new String[] {version});
      EnginePair pair = new EnginePair(engine, factory.engine(scope, address, 1));
      assertThat(pair.exchange("hello")).isEqualTo("hello");
      if (version.equals("TLSv1.3")) {
        // The server sends the session ticket after the handshake, so the client reads the ticket
        // in the next exchange.
        assertThat(pair.exchange("again")).isEqualTo("again");
      }
    }
  }

  /** The CAs of the chain. They are consulted in full handshakes only. */
  private final class CountingCas implements TrustedCas {
    @Override
    public CertificatePool pool() {
      verifications++;
      return chain.trustedCas().pool();
    }

    @Override
    public List<X509Certificate> advertised() {
      return List.of();
    }

    @Override
    public String source() {
      return "the test";
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
  void sessionIsResumedUntilACertificateOfItsChainExpires(String version) throws IOException {
    chain.leaf.validDays(-1, 9);
    chain.intermediate.validDays(-1, 9);
    Connections connections = new Connections(version, false);
    connections.connectFrom("127.0.0.1");
    verifications = 0;

    connections.connectFrom("127.0.0.1");
    assertThat(verifications).as("the session was resumed").isZero();

    now = now.plus(Duration.ofDays(2));
    assertThatThrownBy(() -> connections.connectFrom("127.0.0.1"))
        .hasStackTraceContaining("has expired or is not yet valid: \"CN=root");
  }

  @ParameterizedTest
  @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
  void peerCannotTakeItsSessionToAnotherAddress(String version) throws IOException {
    chain.leaf.names("IP:127.0.0.1");
    Connections connections = new Connections(version, true);
    connections.connectFrom("127.0.0.1");
    connections.connectFrom("127.0.0.1");

    assertThatThrownBy(() -> connections.connectFrom("127.0.0.2"))
        .hasStackTraceContaining("certificate is valid for 127.0.0.1, not 127.0.0.2");
  }
}
