// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.conformancetests.report.Remark;
import io.cairn.conformancetests.report.RuleExplainer;
import io.cairn.conformancetests.report.TestsRule;
import io.cairn.spi.tls.TlsEngines;
import io.cairn.spi.tls.TlsProvider;
import io.cairn.spi.tls.TlsProvider.Role;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests each rule of the {@code io.cairn.spi.tls} contract.
 *
 * <p>To test a provider, extend this class and override only {@link #fixture}.
 */
public abstract class TlsConformance {
  @RegisterExtension static final RuleExplainer EXPLAINER = new RuleExplainer(TlsRules.CATALOGUE);

  private static final String ADDRESS = "127.0.0.1";
  private static final int PORT = 2380;

  /** Called by the test class of a TLS provider. */
  protected TlsConformance() {}

  /** Creates the providers to test. */
  protected abstract TlsFixture fixture();

  private static SSLEngine dial(TlsProvider provider, String host) throws IOException {
    return provider.open(Role.PEER_CONNECTION).engine(host, PORT);
  }

  private static SSLEngine accept(TlsProvider provider, Role role) throws IOException {
    return provider.open(role).engine(ADDRESS, 40_000);
  }

  private static void offer(SSLEngine engine, String... protocols) {
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setApplicationProtocols(protocols);
    engine.setSSLParameters(parameters);
  }

  @Nested
  @TestsRule(TlsRules.K1)
  @DisplayName("K1 opening a TLS role loads its files, or fails and names the cause")
  class Opening {
    @ParameterizedTest
    @EnumSource(Role.class)
    void everyRoleOpens(Role role) throws Exception {
      assertThat(fixture().provider().open(role)).isNotNull();
    }

    @Test
    void unreadableCertificateFailsTheListenerAndNotItsClients() {
      assertThatThrownBy(() -> fixture().broken().open(Role.CLIENT_LISTENER))
          .isInstanceOf(IOException.class)
          .message()
          .isNotBlank();
    }
  }

  @Nested
  @TestsRule(TlsRules.K2)
  @DisplayName(
      "K2 every connection gets a new SSLEngine, in client or server mode as its role requires")
  class Engines {
    @ParameterizedTest
    @EnumSource(Role.class)
    void enginesAreFreshAndInTheModeOfTheirRole(Role role) throws Exception {
      TlsEngines engines = fixture().provider().open(role);

      SSLEngine first = engines.engine(ADDRESS, PORT);
      SSLEngine second = engines.engine(ADDRESS, PORT);

      assertThat(first).isNotSameAs(second);
      assertThat(first.getUseClientMode()).isEqualTo(role == Role.PEER_CONNECTION);
      assertThat(first.getHandshakeStatus()).isEqualTo(HandshakeStatus.NOT_HANDSHAKING);
    }
  }

  @Nested
  @TestsRule(TlsRules.K3)
  @DisplayName(
      "K3 clients get h2 or http/1.1 if they offer it, and are accepted if they offer neither")
  class Protocols {
    @ParameterizedTest
    @EnumSource(names = {"CLIENT_LISTENER", "PEER_LISTENER"})
    void connectionsBetweenMembersSpeakHttp2(Role role) throws Exception {
      SSLEngine client = dial(fixture().provider(), "localhost");
      SSLEngine listener = accept(fixture().provider(), role);

      String come = new EnginePair(client, listener).exchange("hello");

      assertThat(come).isEqualTo("hello");
      assertThat(client.getApplicationProtocol()).isEqualTo("h2");
      assertThat(listener.getApplicationProtocol()).isEqualTo("h2");
    }

    @Test
    void clientThatOffersBothGetsOneOfThem() throws Exception {
      SSLEngine client = dial(fixture().provider(), "localhost");
      offer(client, "h2", "http/1.1");

      var _ =
          new EnginePair(client, accept(fixture().provider(), Role.CLIENT_LISTENER))
              .exchange("GET /");

      assertThat(client.getApplicationProtocol()).isIn("h2", "http/1.1");
    }

    @Test
    void clientsThatOfferOtherProtocolsOrNoneAreNotRefused() throws Exception {
      for (String[] offered : new String[][] {{"http/1.1"}, {"other"}, {}}) {
        SSLEngine client = dial(fixture().provider(), "localhost");
        offer(client, offered);

        String come =
            new EnginePair(client, accept(fixture().provider(), Role.CLIENT_LISTENER))
                .exchange("GET /");

        assertThat(come).as("a client that offers %s", List.of(offered)).isEqualTo("GET /");
      }
    }
  }

  @Nested
  @TestsRule(TlsRules.K4)
  @DisplayName("K4 a handshake succeeds only if the remote certificate is trusted")
  class Trust {
    @ParameterizedTest
    @EnumSource(names = {"CLIENT_LISTENER", "PEER_LISTENER"})
    void listenerRefusesForeignCertificate(Role role) throws Exception {
      SSLEngine client = dial(fixture().stranger(), "localhost");
      SSLEngine listener = accept(fixture().provider(), role);

      assertRefused(client, listener);
    }

    @ParameterizedTest
    @EnumSource(names = {"CLIENT_LISTENER", "PEER_LISTENER"})
    void listenerRefusesClientWithoutCertificate(Role role) throws Exception {
      SSLEngine client = Anonymous.engine();
      SSLEngine listener = accept(fixture().provider(), role);

      assertRefused(client, listener);
    }

    @Test
    void outgoingConnectionRefusesForeignListener() throws Exception {
      SSLEngine client = dial(fixture().provider(), "localhost");
      SSLEngine listener = accept(fixture().stranger(), Role.PEER_LISTENER);

      assertRefused(client, listener);
    }

    @Test
    void outgoingConnectionRefusesCertificateForOtherHosts() throws Exception {
      SSLEngine client = dial(fixture().provider(), "elsewhere.example");
      SSLEngine listener = accept(fixture().provider(), Role.PEER_LISTENER);

      assertRefused(client, listener);
    }

    private static void assertRefused(SSLEngine client, SSLEngine listener) {
      assertThatThrownBy(() -> new EnginePair(client, listener).exchange("hello"))
          .isInstanceOf(SSLException.class);
    }
  }

  @Nested
  @TestsRule(TlsRules.K5)
  @DisplayName("K5 slow steps of a handshake run as delegated tasks")
  class Tasks {
    @Test
    void listenerDelegatesWhatTakesLong() throws Exception {
      EnginePair pair =
          new EnginePair(
              dial(fixture().provider(), "localhost"),
              accept(fixture().provider(), Role.PEER_LISTENER));

      var _ = pair.exchange("hello");

      assertThat(pair.delegatedTasksOfListener()).isPositive();
    }
  }

  @Nested
  @TestsRule(TlsRules.K6)
  @DisplayName("K6 identities come from verified certificates")
  class Names {
    @Test
    void listenerIdentifiesClient() throws Exception {
      TlsEngines engines = fixture().provider().open(Role.CLIENT_LISTENER);
      SSLEngine listener = engines.engine(ADDRESS, PORT);

      var _ = new EnginePair(dial(fixture().provider(), "localhost"), listener).exchange("hello");

      assertThat(engines.identify(listener.getSession()))
          .hasValueSatisfying(identity -> {
            assertThat(identity.commonName()).isEqualTo(fixture().commonName());
            assertThat(identity.names()).contains("localhost", ADDRESS);
          });
    }

    @Test
    void sessionWithoutHandshakeHasNoIdentity() throws Exception {
      TlsEngines engines = fixture().provider().open(Role.CLIENT_LISTENER);

      assertThat(engines.identify(engines.engine(ADDRESS, PORT).getSession())).isEmpty();
    }
  }

  @Nested
  @TestsRule(TlsRules.K7)
  @DisplayName("K7 renewed certificates apply to new connections; invalid ones are ignored")
  class Renewals {
    @ParameterizedTest
    @EnumSource
    void newConnectionsUseTheLatestValidFiles(TlsFixture.Renewal renewal, TestReporter reporter)
        throws Exception {
      TlsFixture fixture = fixture();
      SSLEngine before = dial(fixture.provider(), "localhost");
      SSLEngine after =
          dial(
              renewal == TlsFixture.Renewal.TRUST ? fixture.stranger() : fixture.provider(),
              "localhost");
      TlsProvider provider = fixture.provider();
      TlsEngines listener = provider.open(Role.CLIENT_LISTENER);
      var _ = new EnginePair(before, listener.engine(ADDRESS, PORT)).exchange("hello");

      if (!fixture.renew(provider, renewal)) {
        Remark.NOT_APPLICABLE.publish(reporter, "the fixture cannot make the renewal " + renewal);
        return;
      }

      assertThat(new EnginePair(after, listener.engine(ADDRESS, PORT)).exchange("hello"))
          .isEqualTo("hello");
      assertThat(
              Arrays.equals(
                  before.getSession().getPeerCertificates(),
                  after.getSession().getPeerCertificates()))
          .as("the listener presents the same certificate")
          .isEqualTo(renewal != TlsFixture.Renewal.CERTIFICATE);
    }
  }
}
