// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.jdbc;

import java.lang.reflect.InvocationTargetException;
import java.sql.SQLException;
import java.util.Objects;
import javax.net.ssl.SSLHandshakeException;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

/**
 * Translates driver errors into messages for operators. The error codes are listed in appendix A of
 * the PostgreSQL manual.
 */
final class SqlErrors {
  static final String LOCK_NOT_AVAILABLE = "55P03";

  private SqlErrors() {}

  /** Returns one line that says what happened and what to do. */
  static String describe(SQLException error) {
    ServerErrorMessage server =
        error instanceof PSQLException reported ? reported.getServerErrorMessage() : null;
    String text = String.valueOf(server != null ? server.getMessage() : error.getMessage());
    Throwable cause =
        error.getCause() instanceof InvocationTargetException call
            ? call.getCause()
            : error.getCause();
    if (server == null
        && cause != null
        && cause.getMessage() != null
        && !text.contains(cause.getMessage())) {
      text += " (" + cause.getMessage() + ")";
    }
    return text.replaceAll("\\s+", " ").replaceFirst("\\.$", "")
        + (cause instanceof SSLHandshakeException
            ? "; set sslrootcert in --postgres-url to the server's CA"
            : "")
        + (text.contains("does not support SSL")
            ? "; turn on TLS in the server, or set sslmode=disable in --postgres-url"
            : "")
        + (text.contains("hostnameverifier")
            ? "; use a host name of the server's certificate in --postgres-url, or"
                + " sslmode=verify-ca"
            : "")
        + (text.contains("not allowed by requireAuth")
            ? "; if the server asks for the password as clear text, and may have it, add"
                + " sslmode=prefer to --postgres-url. Otherwise check require_auth"
            : "")
        + advice(Objects.requireNonNullElse(error.getSQLState(), ""));
  }

  private static String advice(String state) {
    return switch (state) {
      case "28P01", "28000" ->
          "; check the user in --postgres-url, the password, and the server's pg_hba.conf";
      case "3D000" -> "; create the database, or correct --postgres-url";
      case "3F000", "42883", "42P01" ->
          "; this database has no journal in that schema. Correct --postgres-url and"
              + " --postgres-schema, or create the journal from this member's data with"
              + " --force-new-cluster";
      case "42501" ->
          "; the role must own the schema, or have the CREATE privilege on the database";
      case "25006" -> "; the database is read-only, and the member needs a writable primary";
      case "53100" -> "; free some space on the database server";
      case "53300" -> "; each member needs two connections";
      case LOCK_NOT_AVAILABLE ->
          "; another session, such as pg_dump, holds a lock on the journal, or waits for a"
              + " synchronous standby";
      case "XX001" -> "; restore the store from a backup or from a member";
      default -> "";
    };
  }
}
