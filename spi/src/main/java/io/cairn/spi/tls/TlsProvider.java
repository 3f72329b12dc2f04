// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.tls;

import io.cairn.spi.environment.ThreadSafe;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/**
 * Holds the certificates of this member and the CAs that it trusts (K1-K7).
 *
 * <p><b>Threads.</b> Any. <b>Blocking.</b> May read files. <b>Failure.</b> {@link IOException}
 * naming the file or the setting that cannot be used.
 */
@ThreadSafe
public interface TlsProvider {
  /** The kinds of connections. */
  enum Role {
    /** Clients connect to this member. */
    CLIENT_LISTENER,
    /** Other members connect to this member. */
    PEER_LISTENER,
    /** This member connects to other members. */
    PEER_CONNECTION
  }

  /** The provider for a server without TLS. Its {@link #open} method always fails. */
  TlsProvider NONE =
      new TlsProvider() {
        @Override
        public TlsEngines open(Role role) throws IOException {
          throw new IOException("this server was built without TLS support");
        }

        @Override
        public void refresh() {
          // This provider has no certificates to refresh.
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

  /** Loads the certificates, keys and CAs for connections with the given role (K1). */
  TlsEngines open(Role role) throws IOException;

  /**
   * Creates a TLS context for connections to a service outside the cluster, such as a token issuer.
   * It presents no certificate. The caller enables host name verification, as HTTPS clients do by
   * default.
   *
   * <p>By default the JDK verifies the server's certificate. A provider with its own rules for
   * certificates overrides {@link #trustManager}.
   *
   * @param trustedCas the CAs to trust; an empty list selects the provider's default CAs
   */
  default SSLContext clientContext(List<X509Certificate> trustedCas) throws IOException {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, new TrustManager[] {trustManager(trustedCas)}, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot set up TLS: " + e.getMessage(), e);
    }
  }

  /**
   * Creates a TLS context from PEM files, for connections to a service outside the cluster.
   *
   * @throws IOException naming the file that cannot be used. The default implementation reads no
   *     files and always throws
   */
  default SSLContext clientContext(ClientFiles files) throws IOException {
    throw new IOException("this server has no TLS plugin that reads PEM files");
  }

  /**
   * Creates the trust manager that {@link #clientContext(List)} uses. It can also be passed to
   * libraries that build their own TLS context.
   *
   * @param trustedCas the CAs to trust; an empty list selects the provider's default CAs
   */
  default TrustManager trustManager(List<X509Certificate> trustedCas) throws IOException {
    try {
      KeyStore store = null;
      if (!trustedCas.isEmpty()) {
        store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        for (X509Certificate each : trustedCas) {
          store.setCertificateEntry("ca-" + store.size(), each);
        }
      }
      TrustManagerFactory trust =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trust.init(store);
      return trust.getTrustManagers()[0];
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot set up TLS: " + e.getMessage(), e);
    }
  }

  /**
   * Reads a client certificate and its key from PEM files, for libraries that build their own TLS
   * context.
   *
   * @param password the password of an encrypted key; otherwise it is not used
   * @return nothing if this provider does not read PEM files, which is the default
   */
  default Optional<KeyManager> findKeyManager(Path certificate, Path key, String password)
      throws IOException {
    return Optional.empty();
  }

  /**
   * The TLS files for connecting to a service outside the cluster.
   *
   * @param certificate the client certificate, if there is one
   * @param key the key of that certificate
   * @param caFile the trusted CAs; if absent, the system's CAs are trusted
   * @param skipsVerification whether any server certificate is accepted
   */
  record ClientFiles(
      Optional<Path> certificate,
      Optional<Path> key,
      Optional<Path> caFile,
      boolean skipsVerification) {}

  /** Whether peer certificates must be issued by CAs that the operator has configured. */
  boolean hasPeerCas();

  /**
   * Whether a client that passes the client listener could also pass the peer listener, if both are
   * open. With authentication, the server then refuses automatic joins. This method must not block.
   */
  boolean admitsClientsAsPeers();

  /** Starts a check for renewed certificates, keys and CAs (K7), without waiting for the result. */
  void refresh();
}
