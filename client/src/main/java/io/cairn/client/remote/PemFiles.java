// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.remote;

import io.cairn.certificates.KeyPairs;
import io.cairn.certificates.PemFile;
import io.cairn.certificates.SingleKeyManager;
import io.cairn.certificates.SystemCas;
import io.cairn.certificates.TrustedCas;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Consumer;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/** The files from which a client takes its TLS settings. */
public record PemFiles(@Nullable Path cas, @Nullable Path certificate, @Nullable Path key) {
  private static final TrustedCas SYSTEM_CAS = new SystemCas(System.getenv());

  /**
   * Builds a context for connections to {@code host}. Without {@code cas}, it trusts the CAs of the
   * JVM and of the system.
   *
   * @throws IllegalArgumentException if a file cannot be used
   */
  public SSLContext read(String host, Consumer<String> warnings) {
    try {
      if (cas == null && certificate == null && hasCustomDefault()) {
        return SSLContext.getDefault();
      }
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(identity(warnings), new TrustManager[] {trust(host, warnings)}, null);
      return context;
    } catch (IOException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException("cannot set up TLS: " + e.getMessage(), e);
    }
  }

  /** Whether the application has given the JVM a key or a context for all its connections. */
  private static boolean hasCustomDefault() throws GeneralSecurityException {
    return System.getProperty("javax.net.ssl.keyStore") != null
        || !SSLContext.getDefault().getProtocol().equals("Default");
  }

  private KeyManager[] identity(Consumer<String> warnings) throws IOException {
    if (certificate == null || key == null) {
      return new KeyManager[0];
    }
    List<X509Certificate> chain = PemFile.read(certificate).intactCertificates(warnings);
    PrivateKey own =
        KeyPairs.keyOf(chain.getFirst(), certificate, PemFile.read(key).privateKey(), key);
    return new KeyManager[] {new SingleKeyManager(own, chain)};
  }

  private ServerTrust trust(String host, Consumer<String> warnings)
      throws GeneralSecurityException, IOException {
    if (cas != null) {
      List<X509Certificate> given = PemFile.read(cas).intactCertificates(warnings);
      return new ServerTrust(host, List.of(TrustedCas.of(given, "'" + cas + "'")));
    }
    var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init((KeyStore) null);
    var jvm = (X509ExtendedTrustManager) factory.getTrustManagers()[0];
    var ofJvm = TrustedCas.of(List.of(jvm.getAcceptedIssuers()), "a file of CA certificates");
    return new ServerTrust(host, List.of(ofJvm, SYSTEM_CAS));
  }
}
