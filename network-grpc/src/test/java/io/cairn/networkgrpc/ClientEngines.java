// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import io.cairn.spi.tls.TlsEngines;
import io.cairn.spi.tls.TlsIdentity;
import io.cairn.spi.tls.TlsProvider;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;

/** TLS for the outgoing connections of a {@link TestMember}. */
record ClientEngines(SSLContext context) implements TlsProvider, TlsEngines {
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
