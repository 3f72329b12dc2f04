// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.jdbc;

import io.cairn.internal.SecretFile;
import io.cairn.spi.tls.TlsProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.callback.PasswordCallback;
import org.postgresql.ssl.BaseX509KeyManager;
import org.postgresql.ssl.LazyKeyManager;
import org.postgresql.ssl.PEMKeyManager;
import org.postgresql.ssl.PKCS12KeyManager;
import org.postgresql.util.ObjectFactory;

/** Reads the client certificate and its key, from PEM, DER or PKCS #12 files. */
final class ClientKeys {
  /** The alias that the driver's key managers use. */
  private static final String ALIAS = "user";

  private ClientKeys() {}

  /** Returns one key manager, or none if the parameters have no client certificate. */
  static KeyManager[] read(Properties parameters, TlsProvider tls)
      throws IOException, SQLException {
    String certificate = parameters.getProperty("sslcert", "");
    String key = parameters.getProperty("sslkey", "");
    boolean isKeyStore = key.matches("(?i).*\\.(p12|pfx)");
    // As in libpq, a certificate file that does not exist means no certificate.
    boolean hasCertificate = isKeyStore || Files.isRegularFile(Path.of(certificate));
    if (!hasCertificate || "disable".equalsIgnoreCase(parameters.getProperty("sslcertmode"))) {
      return new KeyManager[0];
    }
    if (key.isEmpty() || !Files.isReadable(Path.of(key))) {
      // The path is left out, because it may be the key itself.
      throw new IOException(
          "sslcert and sslkey must both name readable files, but sslkey does not");
    }
    if (isKeyStore) {
      PKCS12KeyManager store = new PKCS12KeyManager(key, passwords(parameters));
      var _ = store.getPrivateKey(ALIAS);
      store.throwKeyManagerException();
      return new KeyManager[] {store};
    }
    if (SecretFile.read(Path.of(key)).text().contains("-----BEGIN ")) {
      BaseX509KeyManager.validateKeyFilePermissions(Path.of(key));
      String password = parameters.getProperty("sslpassword", "");
      try {
        Optional<KeyManager> read =
            tls.findKeyManager(Path.of(certificate), Path.of(key), password);
        return new KeyManager[] {read.isPresent() ? read.get() : readPkcs8(certificate, key)};
      } catch (IOException e) {
        throw new IOException(e.getMessage() + "; check sslcert, sslkey and sslpassword", e);
      }
    }
    LazyKeyManager der = new LazyKeyManager(certificate, key, passwords(parameters), false);
    var _ = der.getPrivateKey(ALIAS);
    der.throwKeyManagerException();
    return new KeyManager[] {der};
  }

  /** Reads the only form of PEM key that the driver knows. It must be told the algorithm. */
  private static KeyManager readPkcs8(String certificate, String key) throws IOException {
    return Stream.of("RSA", "EC")
        .map(algorithm -> new PEMKeyManager(key, certificate, algorithm))
        .filter(manager -> manager.getPrivateKey(ALIAS) != null)
        .findFirst()
        .orElseThrow(() ->
            new IOException("without the TLS plugin, the key must be in unencrypted PKCS #8 form"));
  }

  private static CallbackHandler passwords(Properties parameters) throws IOException, SQLException {
    String type = parameters.getProperty("sslpasswordcallback");
    if (type == null) {
      char[] password = parameters.getProperty("sslpassword", "").toCharArray();
      return callbacks -> ((PasswordCallback) callbacks[0]).setPassword(password);
    }
    try {
      return ObjectFactory.instantiate(CallbackHandler.class, type, parameters, false, null);
    } catch (ReflectiveOperationException e) {
      throw new IOException("cannot instantiate the class that sslpasswordcallback names", e);
    }
  }
}
