// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.jdbc;

import io.cairn.consensuspostgres.journal.JournalException;
import io.cairn.internal.SecretFile;
import io.cairn.spi.tls.TlsProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The connection settings for the database that holds a journal.
 *
 * @param passwordFile the file that holds the password. It is read for each new connection, so that
 *     the password can be changed
 * @param password the password to use if neither the file nor the URL contains a password
 * @param acceptsAsynchronousStandbys whether the operator accepts that a fail-over loses commits
 * @param tls reads the client's key, and verifies the server if the URL asks for the system's CAs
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
              + " must not begin with a digit or 'pg_'");
    }
  }

  /** Qualifies the name of a database object with the journal's schema. */
  String qualify(String name) {
    return '"' + schema + "\"." + name;
  }

  /** Returns the password for a new connection to {@code host}. */
  Optional<String> findPassword(DatabaseUrl.Host host) {
    return passwordFile
        .map(Database::readPassword)
        .or(() -> Optional.ofNullable(url.properties().get("password")))
        .or(() -> password.filter(given -> !given.isEmpty()))
        .or(() -> url.findStoredPassword(host));
  }

  private static String readPassword(Path file) {
    try {
      return SecretFile.read(file).password();
    } catch (IOException e) {
      // The path is left out, because it may be the password itself.
      throw new JournalException(
          "cannot read --postgres-password-file (%s); check its path and permissions"
              .formatted(e.getMessage()));
    }
  }

  /** Returns the schema name and the database address, without the password. */
  @Override
  public String toString() {
    return "schema '" + schema + "' of " + url;
  }
}
