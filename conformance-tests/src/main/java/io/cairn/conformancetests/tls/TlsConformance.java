// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.cairn.conformancetests.metrics.MetricProbe;
import io.cairn.conformancetests.report.BrokenRule;
import io.cairn.conformancetests.report.Remark;
import io.cairn.conformancetests.report.RuleExplainer;
import io.cairn.conformancetests.report.TestsRule;
import io.cairn.spi.tls.TlsEngines;
import io.cairn.spi.tls.TlsIdentity;
import io.cairn.spi.tls.TlsProvider;
import io.cairn.spi.tls.TlsProvider.Role;
import java.io.IOException;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSession;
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

  private static void assertRefused(SSLEngine client, SSLEngine listener) {
    assertThatThrownBy(
            () -> new EnginePair(client, listener).exchange("hello"),
            "a handshake without a trusted certificate")
        .isInstanceOf(SSLException.class);
  }

  private static void offer(SSLEngine engine, String... protocols) {
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setApplicationProtocols(protocols);
    engine.setSSLParameters(parameters);
  }

  @Test
  @TestsRule(MetricProbe.P9)
  final void metricsAreValid(TestReporter reporter) throws Exception {
    TlsProvider provider = fixture().provider();

    MetricProbe.examine(
        provider,
        reporter,
        () -> {
          for (Role role : Role.values()) {
            var _ = provider.open(role);
          }
        });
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

    @ParameterizedTest
    @EnumSource
    void unreadableCertificateFailsTheOpenAndNotAHandshake(Role role) {
      assertThatThrownBy(() -> fixture().broken().open(role))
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

    @ParameterizedTest
    @EnumSource(names = {"CLIENT_LISTENER", "PEER_LISTENER"})
    void listenerChoosesAKnownProtocolAndRefusesNoOffer(Role role) throws Exception {
      TlsEngines clients = fixture().provider().open(Role.PEER_CONNECTION);
      TlsEngines listeners = fixture().provider().open(role);

      for (String[] offered :
          new String[][] {{"h2", "http/1.1"}, {"http/1.1"}, {"other", "h2"}, {"other"}, {}}) {
        SSLEngine client = clients.engine("localhost", PORT);
        offer(client, offered);
        String come = new EnginePair(client, listeners.engine(ADDRESS, PORT)).exchange("GET /");

        assertThat(come).as("a client that offers %s", List.of(offered)).isEqualTo("GET /");
        List<String> known = Stream.of(offered).filter(name -> !name.equals("other")).toList();
        if (!known.isEmpty()) {
          assertThat(client.getApplicationProtocol())
              .as("the choice among %s", List.of(offered))
              .isIn(known);
        }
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
      TlsEngines clients = fixture().provider().open(Role.PEER_CONNECTION);
      TlsEngines listeners = fixture().provider().open(Role.PEER_LISTENER);
      var _ =
          new EnginePair(clients.engine(ADDRESS, PORT), listeners.engine(ADDRESS, PORT))
              .exchange("hello");

      for (String host :
          List.of(
              "elsewhere.example",
              "localhost.example",
              "a.localhost",
              "127.0.0.11",
              "2001:db8::1")) {
        EnginePair pair =
            new EnginePair(clients.engine(host, PORT), listeners.engine(ADDRESS, PORT));
        assertThatThrownBy(() -> pair.exchange("hello"), "a handshake with the host %s", host)
            .isInstanceOf(SSLException.class);
      }
    }
  }

  @Nested
  @TestsRule(TlsRules.K5)
  @DisplayName("K5 slow steps of a handshake run as delegated tasks")
  class Tasks {
    @ParameterizedTest
    @EnumSource(names = {"CLIENT_LISTENER", "PEER_LISTENER"})
    void bothSidesDelegateWhatTakesLong(Role role) throws Exception {
      EnginePair pair =
          new EnginePair(
              dial(fixture().provider(), "localhost"), accept(fixture().provider(), role));

      var _ = pair.exchange("hello");

      assertThat(pair.delegatedTasksOfListener()).as("the listener's delegated tasks").isPositive();
      assertThat(pair.delegatedTasksOfClient())
          .as("the outgoing connection's delegated tasks")
          .isPositive();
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
    void clientsFromOneAddressKeepTheirOwnIdentities(TestReporter reporter) throws Exception {
      TlsFixture fixture = fixture();
      TlsProvider stranger = fixture.stranger();
      TlsProvider provider = fixture.provider();
      if (!fixture.renew(provider, TlsFixture.Renewal.TRUST)) {
        Remark.NOT_TRIED.publish(reporter, "two identities (they need the renewal TRUST)");
        return;
      }
      TlsEngines engines = provider.open(Role.CLIENT_LISTENER);
      List<SSLSession> sessions = new ArrayList<>();
      for (TlsProvider client : List.of(provider, stranger)) {
        SSLEngine listener = engines.engine(ADDRESS, PORT);
        try {
          var _ = new EnginePair(dial(client, "localhost"), listener).exchange("hello");
        } catch (SSLException e) {
          // The tests of K4 and K7 judge whom a listener trusts.
          throw Remark.NOT_TRIED.abort("two identities (" + e.getMessage() + ")");
        }
        sessions.add(listener.getSession());
      }
      String subject = sessions.getLast().getPeerPrincipal().getName();
      if (subject.contains(fixture().commonName())
          || subject.equals(sessions.getFirst().getPeerPrincipal().getName())) {
        Remark.NOT_TRIED.publish(
            reporter, "two identities (give the fixture's stranger another common name)");
        return;
      }

      assertThat(engines.identify(sessions.getFirst()).map(TlsIdentity::commonName))
          .as("the first of two clients from one address")
          .hasValue(fixture().commonName());
      assertThat(engines.identify(sessions.getLast()).map(TlsIdentity::commonName))
          .as("the second client, whose certificate has another name")
          .isNotEqualTo(Optional.of(fixture().commonName()));
    }

    @ParameterizedTest
    @EnumSource(names = {"CLIENT_LISTENER", "PEER_LISTENER"})
    void sessionWithoutVerifiedCertificateHasNoIdentity(Role role) throws Exception {
      TlsEngines engines = fixture().provider().open(role);
      SSLEngine waiting = engines.engine(ADDRESS, PORT);
      SSLEngine verified = engines.engine(ADDRESS, PORT);
      assertThat(engines.identify(waiting.getSession()))
          .as("the identity before a handshake")
          .isEmpty();

      var _ = new EnginePair(dial(fixture().provider(), "localhost"), verified).exchange("hello");

      engines
          .identify(verified.getSession())
          .ifPresent(
              identity -> assertThat(identity.commonName()).isEqualTo(fixture().commonName()));
      assertThat(engines.identify(waiting.getSession()))
          .as("the identity after the handshake of another connection")
          .isEmpty();
    }
  }

  @Nested
  @TestsRule(TlsRules.K7)
  @DisplayName("K7 renewed certificates apply to new connections; invalid ones are ignored")
  class Renewals {
    private int port = PORT;

    /** A new or invalid certificate is followed by another renewal, which must apply too. */
    @ParameterizedTest
    @EnumSource
    void everyRoleUsesTheLatestValidFiles(TlsFixture.Renewal first, TestReporter reporter)
        throws Exception {
      TlsFixture fixture = fixture();
      Map<Role, TlsEngines> friend = openAll(fixture.provider());
      Map<Role, TlsEngines> stranger = openAll(fixture.stranger());
      TlsProvider provider = fixture.provider();
      Map<Role, TlsEngines> own = openAll(provider);
      Map<Role, Certificate> shown = new EnumMap<>(Role.class);
      for (Role role : Role.values()) {
        shown.put(role, presented(role, own, friend));
      }
      boolean trusts = first == TlsFixture.Renewal.TRUST;

      for (TlsFixture.Renewal renewal :
          trusts ? List.of(first) : List.of(first, TlsFixture.Renewal.CERTIFICATE)) {
        if (!fixture.renew(provider, renewal)) {
          Remark.NOT_TRIED.publish(
              reporter, "the renewal " + renewal + " (the fixture's method renew returns false)");
          return;
        }
        for (Role role : Role.values()) {
          Certificate now = presented(role, own, trusts ? stranger : friend);
          assertThat(now.equals(shown.put(role, now)))
              .as("whether %s presents the same certificate after the renewal %s", role, renewal)
              .isEqualTo(renewal != TlsFixture.Renewal.CERTIFICATE);
          if (!trusts
              && renewal == first
              && catchThrowable(() -> presented(role, own, stranger)) == null) {
            throw new BrokenRule(
                TlsRules.K4,
                "%s accepts an unknown CA after the renewal %s".formatted(role, renewal));
          }
        }
      }
    }

    private static Map<Role, TlsEngines> openAll(TlsProvider provider) throws IOException {
      Map<Role, TlsEngines> all = new EnumMap<>(Role.class);
      for (Role role : Role.values()) {
        all.put(role, provider.open(role));
      }
      return all;
    }

    /** Each handshake has a new port, because a resumed session presents no certificate. */
    private Certificate presented(Role role, Map<Role, TlsEngines> own, Map<Role, TlsEngines> other)
        throws SSLException {
      boolean dials = role == Role.PEER_CONNECTION;
      SSLEngine here = Objects.requireNonNull(own.get(role)).engine(ADDRESS, ++port);
      SSLEngine there =
          Objects.requireNonNull(other.get(dials ? Role.PEER_LISTENER : Role.PEER_CONNECTION))
              .engine(ADDRESS, port);
      EnginePair pair = dials ? new EnginePair(here, there) : new EnginePair(there, here);
      assertThatCode(() -> assertThat(pair.exchange("hello")).isEqualTo("hello"))
          .as("a handshake of %s with a trusted member", role)
          .doesNotThrowAnyException();
      return there.getSession().getPeerCertificates()[0];
    }
  }
}
