// SPDX-License-Identifier: Apache-2.0
package io.cairn.tls;

import io.cairn.conformancetests.tls.TlsFixture;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.metrics.MetricSource;
import io.cairn.spi.tls.TlsEngines;
import io.cairn.spi.tls.TlsIdentity;
import io.cairn.spi.tls.TlsProvider;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSession;

/** Providers with one fault. */
record WrongTls(TlsFixture right, Flaw flaw) implements TlsFixture {
  /** The faults. The prefix of each name is the rule that the fault breaks. */
  enum Flaw {
    K1_OPENS_WHAT_IT_CANNOT_READ,
    K2_SHARES_ONE_ENGINE,
    K3_REFUSES_OTHER_PROTOCOLS,
    K4_DEMANDS_NO_CERTIFICATE,
    K4_TAKES_ANY_HOST,
    K5_DELEGATES_NOTHING,
    K6_INVENTS_NAMES,
    K6_REMEMBERS_THE_NAME_OF_A_HOST,
    K7_NEVER_RELOADS,
    K7_KEEPS_THE_OUTGOING_CERTIFICATE,
    P9_A_METRIC_HAS_A_HYPHEN
  }

  private interface MeasuredProvider extends TlsProvider, MetricSource {}

  @Override
  public TlsProvider provider() {
    TlsProvider provider = right.provider();
    TlsProvider outgoing =
        flaw == Flaw.K7_KEEPS_THE_OUTGOING_CERTIFICATE ? right.provider() : provider;
    return new MeasuredProvider() {
      @Override
      public void collect(MetricSink sink) {
        sink.gauge(flaw == Flaw.P9_A_METRIC_HAS_A_HYPHEN ? "wrong-one" : "right_one", "").add(1);
      }

      @Override
      public TlsEngines open(Role role) throws IOException {
        return new WrongEngines(
            role, (role == Role.PEER_CONNECTION ? outgoing : provider).open(role));
      }

      @Override
      public void refresh() {
        if (flaw != Flaw.K7_NEVER_RELOADS) {
          provider.refresh();
        }
      }

      @Override
      public boolean hasPeerCas() {
        return false;
      }

      @Override
      public boolean admitsClientsAsPeers() {
        return false;
      }
    };
  }

  @Override
  public TlsProvider stranger() {
    return right.stranger();
  }

  @Override
  public TlsProvider broken() {
    return flaw == Flaw.K1_OPENS_WHAT_IT_CANNOT_READ ? provider() : right.broken();
  }

  @Override
  public boolean renew(TlsProvider provider, Renewal renewal) throws IOException {
    return right.renew(provider, renewal);
  }

  @Override
  public String commonName() {
    return right.commonName();
  }

  private final class WrongEngines implements TlsEngines {
    private final TlsProvider.Role role;
    private final TlsEngines engines;
    private final SSLEngine shared;
    private final Map<String, TlsIdentity> byHost = new HashMap<>();

    WrongEngines(TlsProvider.Role role, TlsEngines engines) {
      this.role = role;
      this.engines = engines;
      this.shared = engines.engine("localhost", 1);
    }

    @Override
    public SSLEngine engine(String remoteHost, int remotePort) {
      boolean isDialed = role == TlsProvider.Role.PEER_CONNECTION;
      SSLEngine engine =
          engines.engine(
              flaw == Flaw.K4_TAKES_ANY_HOST && isDialed ? "localhost" : remoteHost, remotePort);
      if (flaw == Flaw.K2_SHARES_ONE_ENGINE) {
        return shared;
      }
      if (flaw == Flaw.K4_DEMANDS_NO_CERTIFICATE && !isDialed) {
        engine.setWantClientAuth(true);
      }
      if (flaw == Flaw.K3_REFUSES_OTHER_PROTOCOLS && !isDialed) {
        engine.setHandshakeApplicationProtocolSelector(null);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {"h2"});
        engine.setSSLParameters(parameters);
      }
      return flaw == Flaw.K5_DELEGATES_NOTHING ? new InlineEngine(engine) : engine;
    }

    @Override
    public Optional<TlsIdentity> identify(SSLSession session) {
      if (flaw == Flaw.K6_REMEMBERS_THE_NAME_OF_A_HOST) {
        return engines
            .identify(session)
            .map(own -> byHost.computeIfAbsent(session.getPeerHost(), _ -> own));
      }
      return flaw == Flaw.K6_INVENTS_NAMES
          ? Optional.of(new TlsIdentity("root", List.of()))
          : engines.identify(session);
    }

    @Override
    public Runnable whenRevoked(SSLSession session, Runnable close) {
      return engines.whenRevoked(session, close);
    }
  }
}
