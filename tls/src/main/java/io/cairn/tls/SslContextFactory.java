// SPDX-License-Identifier: Apache-2.0
package io.cairn.tls;

import io.cairn.certificates.PemFile;
import io.cairn.certificates.TrustedCas;
import io.cairn.spi.tls.TlsProvider.Role;
import io.cairn.tls.TlsOptions.Credentials;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;

/**
 * Creates the TLS contexts and engines of one role from the contents of its files.
 *
 * @param role the role
 * @param credentials the certificate of this member
 * @param port the operator's other settings for these connections
 * @param protocols the versions and cipher suites
 * @param systemCas the CAs that are trusted if {@code port} names no CA file
 * @param clock the time at which certificates must be valid
 */
record SslContextFactory(
    Role role,
    Optional<Credentials> credentials,
    TlsOptions.Port port,
    Protocols protocols,
    TrustedCas systemCas,
    InstantSource clock) {
  private static final String HTTP2 = "h2";
  private static final String HTTP1 = "http/1.1";

  static SslContextFactory of(
      Role role, TlsOptions options, TrustedCas systemCas, InstantSource clock) {
    TlsOptions.Port port = role == Role.CLIENT_LISTENER ? options.clients() : options.peers();
    return new SslContextFactory(
        role,
        role == Role.PEER_CONNECTION ? port.dialer() : port.listener(),
        port,
        options.protocols(),
        systemCas,
        clock);
  }

  /** Reads all files that the role needs. */
  Map<Path, PemFile> read() throws IOException {
    List<Path> paths = new ArrayList<>();
    credentials.ifPresent(own -> paths.addAll(List.of(own.certificate(), own.key())));
    port.authorities().ifPresent(paths::add);
    port.revoked().ifPresent(paths::add);
    Map<Path, PemFile> files = new LinkedHashMap<>();
    for (Path path : paths) {
      files.put(path, PemFile.read(path));
    }
    Optional<Path> password = credentials.flatMap(Credentials::password);
    if (password.isPresent()) {
      files.put(password.get(), PemFile.readPassword(password.get()));
    }
    return files;
  }

  /** Builds the TLS contexts for new connections from the files that {@link #read} returned. */
  SessionScope load(Map<Path, PemFile> files) throws IOException {
    if (credentials.isEmpty() && role != Role.PEER_CONNECTION) {
      throw new IOException("TLS needs a certificate and a key, and none are configured");
    }
    Optional<Path> caFile = port.authorities();
    Optional<Path> crlFile = port.revoked();
    SessionScope scope =
        new SessionScope(
            credentials.isPresent() ? ownMaterial(files) : null,
            new PeerTrustManager.Rules(
                caFile.isPresent() ? file(files, caFile.get()).trustedCas() : systemCas,
                crlFile.isPresent() ? file(files, crlFile.get()).revokedSerials() : Set.of(),
                port.checks(),
                AddressCheck.Resolver.SYSTEM,
                clock));
    protocols.check(scope.shared());
    return scope;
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

  /** Creates a TLS engine that is ready for its handshake. */
  SSLEngine engine(SessionScope scope, String remoteHost, int remotePort) {
    // Disable session resumption if the client's address is checked. Otherwise a client could
    // resume its session from another address and skip the check.
    boolean checksAddress =
        role != Role.PEER_CONNECTION && port.demandsCertificates() && port.checks().address();
    SSLContext context = checksAddress ? scope.isolated() : scope.shared();
    SSLEngine engine = context.createSSLEngine(remoteHost, remotePort);
    engine.setUseClientMode(role == Role.PEER_CONNECTION);
    protocols.apply(engine);
    if (role == Role.PEER_CONNECTION) {
      SSLParameters parameters = engine.getSSLParameters();
      parameters.setApplicationProtocols(new String[] {HTTP2});
      engine.setSSLParameters(parameters);
    } else {
      engine.setNeedClientAuth(port.demandsCertificates());
      // On the peer port, prefer HTTP/1.1, because the port's HTTP endpoints are not available over
      // HTTP/2. Other members offer only HTTP/2, so they still get HTTP/2.
      List<String> preferred =
          role == Role.CLIENT_LISTENER ? List.of(HTTP2, HTTP1) : List.of(HTTP1, HTTP2);
      // If the client offers no matching protocol, return an empty string, so that the handshake
      // continues without ALPN. By default, the JDK would refuse such a client.
      engine.setHandshakeApplicationProtocolSelector(
          (_, offered) -> preferred.stream().filter(offered::contains).findFirst().orElse(""));
    }
    return engine;
  }
}
