// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.jdbc;

import io.cairn.spi.tls.TlsProvider;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertStore;
import java.security.cert.CertificateFactory;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.CertPathTrustManagerParameters;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import org.postgresql.jdbc.SslMode;
import org.postgresql.ssl.NonValidatingFactory;
import org.postgresql.ssl.WrappedFactory;

/**
 * A TLS socket factory that applies libpq's parameters. The driver's factory lacks the system's
 * CAs, revocation lists, limits on the protocol version, and most forms of keys. {@link
 * ServerNames} verifies the host name. This class is public because the driver instantiates it by
 * reflection.
 */
public final class TlsSockets extends WrappedFactory {
  /**
   * The TLS provider that the constructor uses. The driver calls the constructor while it opens a
   * connection, so the provider is passed in a scoped value.
   */
  static final ScopedValue<TlsProvider> PROVIDER = ScopedValue.newInstance();

  private static final String SYSTEM = "system";
  private static final String VERSION_MIN = "ssl_min_protocol_version";
  private static final String VERSION_MAX = "ssl_max_protocol_version";

  private final Properties parameters;

  /** Called by the driver, with the parameters of the connection. */
  public TlsSockets(Properties parameters)
      throws IOException, GeneralSecurityException, SQLException {
    this.parameters = parameters;
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(ClientKeys.read(parameters, PROVIDER.get()), trust(parameters), null);
    factory = context.getSocketFactory();
  }

  /** Refuses parameters that other parameters would leave without effect. */
  static void check(Map<String, String> given) {
    for (String name : List.of("sslcrl", "sslcertmode", "sslsni", VERSION_MIN, VERSION_MAX)) {
      if (given.containsKey(name) && given.containsKey("sslfactory")) {
        throw new IllegalArgumentException(name + " is not supported together with sslfactory");
      }
    }
    if (given.containsKey("sslcrl") && SYSTEM.equals(given.get("sslrootcert"))) {
      throw new IllegalArgumentException(
          "sslcrl is not supported together with sslrootcert=system");
    }
    if (versions(given.get(VERSION_MIN), given.get(VERSION_MAX)).length == 0) {
      throw new IllegalArgumentException(VERSION_MIN + " is greater than " + VERSION_MAX);
    }
  }

  /** Selects this factory, and adds the defaults for a server at {@code address}. */
  static void configure(Properties parameters, LibpqFiles files, InetAddress address) {
    BiConsumer<String, String> addDefault =
        (name, file) ->
            files.findTlsFile(file).ifPresent(path -> parameters.putIfAbsent(name, path));
    addDefault.accept("sslrootcert", "root.crt");
    addDefault.accept("sslcrl", "root.crl");
    addDefault.accept("sslcert", "postgresql.crt");
    addDefault.accept("sslkey", "postgresql.pk8"); // This is the driver's default.
    addDefault.accept("sslkey", "postgresql.key");
    // libpq's default, 'prefer', gives the password to whoever responds at the address.
    if (!parameters.containsKey("sslmode") && address.isLoopbackAddress()) {
      // Any local user can listen on the port of a server that is down.
      parameters.putIfAbsent("requireAuth", "!password");
    } else if (!parameters.containsKey("sslmode")) {
      parameters.setProperty("sslmode", "verify-full");
      if (!parameters.containsKey("sslfactory") && !parameters.containsKey("sslcrl")) {
        parameters.putIfAbsent("sslrootcert", SYSTEM);
      }
    }
    parameters.putIfAbsent("sslfactory", TlsSockets.class.getName());
    parameters.putIfAbsent("sslhostnameverifier", ServerNames.class.getName());
    // As in libpq, a root certificate turns on verification.
    String root = parameters.getProperty("sslrootcert");
    if (SYSTEM.equals(root)) {
      parameters.setProperty("sslfactory", TlsSockets.class.getName());
      parameters.setProperty("sslmode", "verify-full");
    } else if (root != null && "require".equalsIgnoreCase(parameters.getProperty("sslmode"))) {
      parameters.setProperty("sslmode", "verify-ca");
    }
  }

  @Override
  public Socket createSocket(Socket plain, String host, int port, boolean autoClose)
      throws IOException {
    SSLSocket socket = (SSLSocket) super.createSocket(plain, host, port, autoClose);
    SSLParameters handshake = socket.getSSLParameters();
    handshake.setProtocols(
        versions(parameters.getProperty(VERSION_MIN), parameters.getProperty(VERSION_MAX)));
    if ("0".equals(parameters.getProperty("sslsni"))) {
      handshake.setServerNames(List.of());
    }
    socket.setSSLParameters(handshake);
    return socket;
  }

  private static String[] versions(@Nullable String min, @Nullable String max) {
    return Stream.of("TLSv1.3", "TLSv1.2")
        .filter(version -> min == null || version.compareToIgnoreCase(min) >= 0)
        .filter(version -> max == null || version.compareToIgnoreCase(max) <= 0)
        .toArray(String[]::new);
  }

  private static TrustManager[] trust(Properties parameters)
      throws IOException, GeneralSecurityException, SQLException {
    String root = parameters.getProperty("sslrootcert");
    if (!SslMode.of(parameters).verifyCertificate()) {
      return new TrustManager[] {new NonValidatingFactory.NonValidatingTM()};
    }
    if (root == null) {
      throw new IOException(
          "the server cannot be verified, because ~/.postgresql/root.crt does not exist; set"
              + " sslrootcert to a file of CAs, or to 'system'");
    }
    if (root.equals(SYSTEM)) {
      return new TrustManager[] {PROVIDER.get().trustManager(List.of())};
    }
    CertificateFactory x509 = CertificateFactory.getInstance("X.509");
    PKIXBuilderParameters rules;
    try (InputStream in = Files.newInputStream(Path.of(root))) {
      Set<TrustAnchor> cas =
          x509.generateCertificates(in).stream()
              .map(X509Certificate.class::cast)
              // Unlike libpq, the JDK does not check the validity of a root.
              .filter(ca -> ca.getNotAfter().toInstant().isAfter(Instant.now()))
              .map(ca -> new TrustAnchor(ca, null))
              .collect(Collectors.toSet());
      if (cas.isEmpty()) {
        throw new IOException("it has no certificate that is still valid");
      }
      rules = new PKIXBuilderParameters(cas, null);
    } catch (IOException | GeneralSecurityException e) {
      throw new IOException("cannot read CAs from sslrootcert '" + root + "': " + e, e);
    }
    String revoked = parameters.getProperty("sslcrl");
    rules.setRevocationEnabled(
        revoked != null || Boolean.getBoolean("com.sun.net.ssl.checkRevocation"));
    if (revoked != null) {
      try (InputStream in = Files.newInputStream(Path.of(revoked))) {
        rules.addCertStore(
            CertStore.getInstance(
                "Collection", new CollectionCertStoreParameters(x509.generateCRLs(in))));
      } catch (IOException | GeneralSecurityException e) {
        throw new IOException("cannot read sslcrl '" + revoked + "': " + e, e);
      }
    }
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(new CertPathTrustManagerParameters(rules));
    return trust.getTrustManagers();
  }
}
