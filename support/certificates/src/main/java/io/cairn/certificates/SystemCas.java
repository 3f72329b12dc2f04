// SPDX-License-Identifier: Apache-2.0
package io.cairn.certificates;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The CAs of the operating system, from the locations that Go searches on Linux. They are read
 * once, when the first certificate is verified against them. Thread-safe.
 *
 * <p>The trust store of the Java runtime is used instead if the program has configured a trust
 * store, or if the system keeps no CAs in files, as on macOS and Windows.
 */
public final class SystemCas implements TrustedCas {
  private static final String TRUST_STORE = "javax.net.ssl.trustStore";

  /**
   * The paths at which Linux distributions keep their CA bundle. The first readable one is used.
   */
  private static final List<String> BUNDLES =
      List.of(
          "/etc/ssl/certs/ca-certificates.crt",
          "/etc/pki/tls/certs/ca-bundle.crt",
          "/etc/ssl/ca-bundle.pem",
          "/etc/pki/tls/cacert.pem",
          "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
          "/etc/ssl/cert.pem");

  /** The directories of CA certificates. All files in all of them are used. */
  private static final List<String> DIRECTORIES = List.of("/etc/ssl/certs", "/etc/pki/tls/certs");

  private final Map<String, String> environment;

  // The loaded CAs, read by handshake threads. If two threads race to set this field, both load the
  // same CAs.
  private volatile @Nullable Loaded loaded;

  /** The loaded CAs, and an error message for each file that was skipped. */
  private record Loaded(CertificatePool pool, List<String> failures) {}

  public SystemCas(Map<String, String> environment) {
    this.environment = environment;
  }

  @Override
  public CertificatePool pool() {
    return loaded().pool();
  }

  /**
   * Returns an empty list. Listing every public CA would make the TLS CertificateRequest message
   * too large for some clients.
   */
  @Override
  public List<X509Certificate> advertised() {
    return List.of();
  }

  @Override
  public String source() {
    List<String> failures = loaded().failures();
    return "a trusted CA file, or to the system's CAs and restart"
        + (failures.isEmpty() ? "" : " (" + Refusals.list(failures) + ")");
  }

  private Loaded loaded() {
    Loaded known = loaded;
    if (known == null) {
      List<String> failures = new ArrayList<>();
      known = new Loaded(CertificatePool.ofTrusted(load(failures)), List.copyOf(failures));
      loaded = known;
    }
    return known;
  }

  private List<X509Certificate> load(List<String> failures) {
    if (System.getProperty(TRUST_STORE) != null) {
      return ofJavaRuntime(failures);
    }
    String file = environment.getOrDefault("SSL_CERT_FILE", "");
    String directories = environment.getOrDefault("SSL_CERT_DIR", "");
    Set<Path> files = new LinkedHashSet<>();
    if (file.isEmpty()) {
      BUNDLES.stream().map(Path::of).filter(Files::isReadable).findFirst().ifPresent(files::add);
    } else {
      files.add(Path.of(file));
    }
    for (String each : directories.isEmpty() ? DIRECTORIES : List.of(directories.split(":"))) {
      if (!each.isEmpty() && Files.isDirectory(Path.of(each))) {
        try (Stream<Path> entries = Files.list(Path.of(each))) {
          entries.filter(Files::isRegularFile).sorted().forEach(files::add);
        } catch (IOException | UncheckedIOException e) {
          failures.add("cannot list '" + each + "'");
        }
      }
    }
    // Remove duplicates. Most certificates appear three times: in the bundle, in a file named after
    // the CA, and in a file with a hash as its name.
    Set<String> blocks = new LinkedHashSet<>();
    for (Path each : files) {
      try {
        blocks.addAll(PemFile.read(each).certificateBlocks());
      } catch (IOException e) {
        failures.add(String.valueOf(e.getMessage()));
      }
    }
    return blocks.isEmpty() && file.isEmpty() && directories.isEmpty()
        ? ofJavaRuntime(failures)
        : blocks.stream().flatMap(block -> PemFile.decodeCertificate(block).stream()).toList();
  }

  /**
   * Loads the CAs from the Java runtime's trust store. The method is synchronized across all
   * members in this JVM, because the JDK caches its trust store. Without the lock, a thread could
   * get stale certificates while another thread reloads a changed store.
   */
  private static synchronized List<X509Certificate> ofJavaRuntime(List<String> failures) {
    List<X509Certificate> trusted = new ArrayList<>();
    try {
      TrustManagerFactory factory =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      factory.init((KeyStore) null);
      for (TrustManager each : factory.getTrustManagers()) {
        if (each instanceof X509TrustManager manager) {
          trusted.addAll(List.of(manager.getAcceptedIssuers()));
        }
      }
    } catch (GeneralSecurityException e) {
      failures.add("cannot read the Java trust store: " + e.getMessage());
    }
    return trusted;
  }
}
