// SPDX-License-Identifier: Apache-2.0
package com.example.san;

import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.metrics.MetricSource;
import io.cairn.spi.plugin.Option;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.plugin.Settings;
import io.cairn.spi.plugin.TlsPlugin;
import io.cairn.spi.tls.TlsEngines;
import io.cairn.spi.tls.TlsIdentity;
import io.cairn.spi.tls.TlsProvider;
import io.cairn.tls.PemTlsPlugin;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;

/**
 * TLS from PEM files. A certificate without a common name is known by its first alternative name.
 */
public final class SanTls implements TlsPlugin {
  private final TlsPlugin pem = new PemTlsPlugin();

  @Override
  public PluginDescriptor descriptor() {
    return PluginDescriptor.of(
        "san",
        PluginDescriptor.Kind.TLS,
        PluginDescriptor.SPI_VERSION,
        "TLS with users from alternative names",
        REPLACES_BUILT_IN);
  }

  @Override
  public List<Option> options() {
    return pem.options();
  }

  @Override
  public void check(Settings settings) {
    pem.check(settings);
  }

  @Override
  public TlsProvider create(PluginContext context) {
    return new Provider(pem.create(context));
  }

  static TlsIdentity named(TlsIdentity verified) {
    return verified.commonName().isEmpty() && !verified.names().isEmpty()
        ? new TlsIdentity(verified.names().getFirst(), verified.names())
        : verified;
  }

  private record Engines(TlsEngines pem) implements TlsEngines {
    @Override
    public Optional<TlsIdentity> identify(SSLSession session) {
      return pem.identify(session).map(SanTls::named);
    }

    @Override
    public Runnable whenRevoked(SSLSession session, Runnable close) {
      return pem.whenRevoked(session, close);
    }

    @Override
    public SSLEngine engine(String remoteHost, int remotePort) {
      return pem.engine(remoteHost, remotePort);
    }
  }

  private record Provider(TlsProvider pem) implements TlsProvider, MetricSource {
    @Override
    public TlsEngines open(Role role) throws IOException {
      return new Engines(pem.open(role));
    }

    @Override
    public SSLContext clientContext(List<X509Certificate> trustedCas) throws IOException {
      return pem.clientContext(trustedCas);
    }

    @Override
    public SSLContext clientContext(ClientFiles files) throws IOException {
      return pem.clientContext(files);
    }

    @Override
    public TrustManager trustManager(List<X509Certificate> trustedCas) throws IOException {
      return pem.trustManager(trustedCas);
    }

    @Override
    public Optional<KeyManager> findKeyManager(Path certificate, Path key, String password)
        throws IOException {
      return pem.findKeyManager(certificate, key, password);
    }

    @Override
    public boolean hasPeerCas() {
      return pem.hasPeerCas();
    }

    @Override
    public boolean admitsClientsAsPeers() {
      return pem.admitsClientsAsPeers();
    }

    @Override
    public void refresh() {
      pem.refresh();
    }

    @Override
    public void collect(MetricSink sink) {
      ((MetricSource) pem).collect(sink);
    }
  }
}
