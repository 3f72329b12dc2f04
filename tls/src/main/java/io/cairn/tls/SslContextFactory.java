// SPDX-License-Identifier: Apache-2.0
package io.cairn.tls;

import io.cairn.spi.tls.TlsProvider.Role;
import io.cairn.tls.TlsOptions.Checks;
import io.cairn.tls.TlsOptions.Credentials;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The TLS settings of one role, and how they follow from the contents of files.
 *
 * @param role the role
 * @param credentials the certificate of this member
 * @param port the operator's other settings for these connections
 * @param protocols the versions and suites
 * @param names looks up names
 */
record SslContextFactory(
    Role role,
    Optional<Credentials> credentials,
    TlsOptions.Port port,
    Protocols protocols,
    AddressCheck.Names names) {
  private static final String HTTP2 = "h2";
  private static final String HTTP1 = "http/1.1";

  /**
   * How long a client may resume a session that an earlier handshake has verified. That saves
   * signatures when connections follow each other closely; a certificate may expire meanwhile.
   */
  private static final int SESSION_SECONDS = 60;

  static SslContextFactory of(Role role, TlsOptions options, AddressCheck.Names names) {
    TlsOptions.Port port = role == Role.CLIENT_LISTENER ? options.clients() : options.peers();
    return new SslContextFactory(
        role,
        role == Role.PEER_CONNECTION ? port.dialer() : port.listener(),
        port,
        options.protocols(),
        names);
  }

  /** Reads all files that the role needs. */
  Map<Path, PemFile> read() throws IOException {
    List<Path> paths = new ArrayList<>();
    credentials.ifPresent(own -> {
      paths.addAll(List.of(own.certificate(), own.key()));
      own.password().ifPresent(paths::add);
    });
    port.authorities().ifPresent(paths::add);
    port.revoked().ifPresent(paths::add);
    Map<Path, PemFile> files = new LinkedHashMap<>();
    for (Path path : paths) {
      files.put(path, PemFile.read(path));
    }
    return files;
  }

  /** The context for new connections. */
  SSLContext context(Map<Path, PemFile> files) throws IOException {
    KeyManager[] keys = new KeyManager[0];
    if (credentials.isPresent()) {
      keys = new KeyManager[] {new SingleKeyManager(ownMaterial(files))};
    } else if (role != Role.PEER_CONNECTION) {
      throw new IOException("TLS needs a certificate and a key, and none are configured");
    }
    List<X509CRL> revoked =
        port.revoked().isPresent() ? file(files, port.revoked().get()).revocations() : List.of();
    Checks checks = port.checks();
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(
          keys,
          new TrustManager[] {
            new PeerTrustManager(authorities(files), revoked, checks, new AddressCheck(names))
          },
          null);
      protocols.check(context);
      context.getServerSessionContext().setSessionTimeout(SESSION_SECONDS);
      context.getClientSessionContext().setSessionTimeout(SESSION_SECONDS);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IOException("TLS cannot be set up: " + e.getMessage(), e);
    }
  }

  /** The certificate of this member, if it has one for this role. */
  @Nullable X509Certificate certificate(Map<Path, PemFile> files) throws IOException {
    return credentials.isPresent() ? ownMaterial(files).certificate() : null;
  }

  private KeyMaterial ownMaterial(Map<Path, PemFile> files) throws IOException {
    Credentials own = credentials.orElseThrow();
    return KeyMaterial.of(
        file(files, own.certificate()),
        file(files, own.key()),
        own.password().isPresent() ? file(files, own.password().get()) : null);
  }

  private static PemFile file(Map<Path, PemFile> files, Path path) throws IOException {
    PemFile file = files.get(path);
    if (file == null) {
      throw new IOException("'" + path + "' has not been read");
    }
    return file;
  }

  private X509TrustManager authorities(Map<Path, PemFile> files)
      throws IOException, GeneralSecurityException {
    @Nullable KeyStore trusted = null; // null means the authorities of the Java runtime
    if (port.authorities().isPresent()) {
      trusted = KeyStore.getInstance("PKCS12");
      trusted.load(null, null);
      for (X509Certificate each : file(files, port.authorities().get()).certificates()) {
        trusted.setCertificateEntry("authority-" + trusted.size(), each);
      }
    }
    TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
    factory.init(trusted);
    for (TrustManager each : factory.getTrustManagers()) {
      if (each instanceof X509TrustManager manager) {
        return manager;
      }
    }
    throw new GeneralSecurityException("the Java runtime cannot verify certificates");
  }

  /** An engine of {@code context}, ready for its handshake. */
  SSLEngine engine(SSLContext context, String remoteHost, int remotePort) {
    SSLEngine engine = context.createSSLEngine(remoteHost, remotePort);
    engine.setUseClientMode(role == Role.PEER_CONNECTION);
    protocols.apply(engine);
    if (role == Role.PEER_CONNECTION) {
      SSLParameters parameters = engine.getSSLParameters();
      parameters.setApplicationProtocols(new String[] {HTTP2});
      engine.setSSLParameters(parameters);
    } else {
      engine.setNeedClientAuth(port.demandsCertificates());
      // An empty result continues without a protocol; the JDK's default would refuse such clients.
      engine.setHandshakeApplicationProtocolSelector(
          (_, offered) -> offered.contains(HTTP1) ? HTTP1 : offered.contains(HTTP2) ? HTTP2 : "");
    }
    return engine;
  }
}
