// SPDX-License-Identifier: Apache-2.0
package io.cairn.tls;

import io.cairn.certificates.PemFile;
import io.cairn.certificates.SystemCas;
import io.cairn.certificates.TrustedCas;
import io.cairn.tls.TlsOptions.Checks;
import io.cairn.tls.TlsOptions.Credentials;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * TLS contexts for connections to services outside the cluster. They verify a server's chain and
 * host name by the same rules as connections between members.
 */
public final class ClientContexts {
  /**
   * The TLS session timeout. It is as short as possible, so that each connection verifies the
   * server instead of resuming a session. The extra handshakes cost little, because connections to
   * outside services are rare.
   */
  private static final int SESSION_SECONDS = 1;

  private ClientContexts() {}

  /**
   * Creates a TLS context from PEM files, which are read once.
   *
   * @param credentials the client certificate, if there is one
   * @param caFile the trusted CAs; if absent, the system's CAs are trusted
   * @param skipsVerification whether any server certificate is accepted
   * @throws IOException naming the file that cannot be used
   */
  public static SSLContext read(
      Optional<? extends Credentials> credentials, Optional<Path> caFile, boolean skipsVerification)
      throws IOException {
    return read(credentials, caFile, new SystemCas(System.getenv()), skipsVerification);
  }

  static SSLContext read(
      Optional<? extends Credentials> credentials,
      Optional<Path> caFile,
      TrustedCas systemCas,
      boolean skipsVerification)
      throws IOException {
    KeyMaterial own = null;
    if (credentials.isPresent()) {
      Credentials files = credentials.get();
      own =
          KeyMaterial.of(
              PemFile.read(files.certificate()),
              PemFile.read(files.key()),
              files.password().isPresent() ? PemFile.readPassword(files.password().get()) : null);
    }
    return create(
        own,
        caFile.isPresent() ? PemFile.read(caFile.get()).trustedCas() : systemCas,
        skipsVerification);
  }

  static SSLContext create(
      @Nullable KeyMaterial own, TrustedCas trusted, boolean skipsVerification) {
    SSLContext context = new SessionScope(own, rules(trusted, skipsVerification)).shared();
    context.getClientSessionContext().setSessionTimeout(SESSION_SECONDS);
    return context;
  }

  static PeerTrustManager.Rules rules(TrustedCas trusted, boolean skipsVerification) {
    return new PeerTrustManager.Rules(
        trusted,
        Set.of(),
        new Checks(false, List.of(), List.of(), false, skipsVerification),
        AddressCheck.Resolver.SYSTEM,
        InstantSource.system());
  }
}
