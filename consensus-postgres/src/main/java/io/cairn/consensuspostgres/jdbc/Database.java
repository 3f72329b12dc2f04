// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.jdbc;

import io.cairn.consensuspostgres.journal.JournalException;
import io.cairn.spi.tls.TlsProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.Optional;
import java.util.Properties;

/**
 * The connection settings for the database that holds a journal.
 *
 * @param passwordFile the file that holds the password. It is read for each new connection, so that
 *     the password can be changed
 * @param password the password to use if neither the file nor the URL contains a password
 * @param acceptsAsynchronousStandbys whether the operator accepts that a fail-over loses commits
 * @param tls verifies the server if the URL asks for the system's CAs
 */
public record Database(
    DatabaseUrl url,
    String schema,
    Optional<Path> passwordFile,
    Optional<String> password,
    boolean acceptsAsynchronousStandbys,
    TlsProvider tls) {
  /** Validates the schema name, because it is inserted into SQL statements. */
  public Database {
    if (!schema.matches("[a-z_][a-z0-9_]{0,62}") || schema.startsWith("pg_")) {
      throw new IllegalArgumentException(
          "a schema name must consist of at most 63 lower-case letters, digits and underscores, and"
              + " must not begin with a digit or 'pg_'; found '"
              + schema
              + "'");
    }
  }

  /** Qualifies the name of a database object with the journal's schema. */
  String qualify(String name) {
    return '"' + schema + "\"." + name;
  }

  Properties driverProperties() {
    Properties properties = new Properties();
    properties.setProperty("ApplicationName", "cairn");
    properties.setProperty("tcpKeepAlive", "true");
    password.ifPresent(given -> properties.setProperty("password", given));
    properties.putAll(url.properties());
    passwordFile.ifPresent(file -> properties.setProperty("password", readPassword(file)));
    if (properties.containsKey("sslkey")) {
      properties.putIfAbsent("pemKeyAlgorithm", keyAlgorithm(properties.getProperty("sslkey")));
    }
    // Disable named prepared statements, which a pooler in transaction mode would lose.
    properties.setProperty("prepareThreshold", "0");
    properties.setProperty("socketFactory", TrackedSockets.class.getName());
    return properties;
  }

  /**
   * Returns the algorithm of a PEM key, because the driver needs it as a setting. If the file is
   * unreadable, the driver reports the error later.
   */
  private static String keyAlgorithm(String file) {
    try {
      String base64 = Files.readString(Path.of(file)).replaceAll("-----[A-Z ]+-----", "");
      PKCS8EncodedKeySpec key = new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(base64));
      return KeyFactory.getInstance("EC").generatePrivate(key).getAlgorithm();
    } catch (IOException | GeneralSecurityException | IllegalArgumentException _) {
      return "RSA";
    }
  }

  private static String readPassword(Path file) {
    try {
      return Files.readString(file).replaceFirst("^\uFEFF", "").lines().findFirst().orElse("");
    } catch (IOException e) {
      throw new JournalException(
          "cannot read --postgres-password-file '%s' (%s); check its path and permissions"
              .formatted(file, e.getClass().getSimpleName()),
          e);
    }
  }

  /** Returns the schema name and the database address, without the password. */
  @Override
  public String toString() {
    return "schema '" + schema + "' of " + url;
  }
}
