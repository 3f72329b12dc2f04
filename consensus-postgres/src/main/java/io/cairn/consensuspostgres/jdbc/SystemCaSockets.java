// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.jdbc;

import io.cairn.spi.tls.TlsProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import javax.net.ssl.SSLContext;
import org.postgresql.ssl.WrappedFactory;

/**
 * The TLS socket factory for {@code sslrootcert=system}. The JDBC driver knows only the Java
 * runtime's CAs, so this factory uses the member's TLS provider instead. This class is public
 * because the driver instantiates it by reflection.
 */
public final class SystemCaSockets extends WrappedFactory {
  /**
   * The TLS provider that the constructor uses. The driver calls the constructor while it opens a
   * connection, so the provider is passed in a scoped value.
   */
  static final ScopedValue<TlsProvider> PROVIDER = ScopedValue.newInstance();

  /** Called by the driver, with the parameters of the connection. */
  public SystemCaSockets(Properties parameters) throws IOException {
    factory = context(PROVIDER.get(), parameters).getSocketFactory();
  }

  private static SSLContext context(TlsProvider tls, Properties parameters) throws IOException {
    Optional<Path> certificate = file(parameters, "sslcert");
    Optional<Path> key = file(parameters, "sslkey");
    if (certificate.isPresent() != key.isPresent()
        || parameters.getProperty("sslpassword") != null) {
      throw new IOException(
          "sslcert and sslkey must both name unencrypted PEM files if sslrootcert=system");
    }
    if (certificate.isEmpty()) {
      return tls.clientContext(List.of());
    }
    return tls.clientContext(
        new TlsProvider.ClientFiles(certificate, key, Optional.empty(), false));
  }

  private static Optional<Path> file(Properties parameters, String name) {
    return Optional.ofNullable(parameters.getProperty(name)).map(Path::of);
  }
}
