// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.jdbc;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.postgresql.PGProperty;

/**
 * A connection parameter of libpq or of the JDBC driver.
 *
 * @param variable the environment variable that supplies the default; empty if there is none
 * @param property the name under which the driver or this package reads the value; empty if the
 *     parameter has no effect
 * @param values a regular expression for the values that a member can honour
 */
record Parameter(String name, String variable, String property, String values) {
  private static final String ANY = ".*";
  private static final String TLS_VERSIONS = "TLSv1|TLSv1.1|TLSv1.2|TLSv1.3";

  /** The parameters of libpq 18. {@link Database} is given the value of {@code PGPASSWORD}. */
  static final List<Parameter> LIBPQ =
      List.of(
          of("application_name", "PGAPPNAME").as("ApplicationName"),
          of("channel_binding", "PGCHANNELBINDING")
              .as("channelBinding")
              .only("disable|prefer|require"),
          of("client_encoding", "PGCLIENTENCODING").ignored(),
          of("connect_timeout", "PGCONNECT_TIMEOUT").as("connectTimeout").only("[0-9]{1,6}"),
          of("dbname", "PGDATABASE"),
          of("fallback_application_name", ""),
          of("gssdelegation", "PGGSSDELEGATION").only("0"),
          of("gssencmode", "PGGSSENCMODE").as("gssEncMode").only("disable|allow|prefer|require"),
          of("gsslib", "PGGSSLIB"),
          of("host", "PGHOST"),
          of("hostaddr", "PGHOSTADDR"),
          of("keepalives", "").ignored(),
          of("keepalives_count", "").ignored(),
          of("keepalives_idle", "").ignored(),
          of("keepalives_interval", "").ignored(),
          of("krbsrvname", "PGKRBSRVNAME").as("kerberosServerName"),
          of("load_balance_hosts", "PGLOADBALANCEHOSTS").ignored(),
          of("max_protocol_version", "PGMAXPROTOCOLVERSION").only("3.0|3.2|latest"),
          of("min_protocol_version", "PGMINPROTOCOLVERSION").only("3.0"),
          of("oauth_client_id", "").refused(),
          of("oauth_client_secret", "").refused(),
          of("oauth_issuer", "").refused(),
          of("oauth_scope", "").refused(),
          of("options", "PGOPTIONS"),
          of("passfile", "PGPASSFILE"),
          of("password", ""),
          of("port", "PGPORT"),
          of("replication", "").only("false|off|no|0"),
          of("require_auth", "PGREQUIREAUTH").as("requireAuth"),
          of("requirepeer", "PGREQUIREPEER").ignored(),
          of("requiressl", "PGREQUIRESSL").only("0|1"),
          of("scram_client_key", "").refused(),
          of("scram_server_key", "").refused(),
          of("service", "PGSERVICE"),
          of("ssl_max_protocol_version", "PGSSLMAXPROTOCOLVERSION").only("TLSv1.2|TLSv1.3"),
          of("ssl_min_protocol_version", "PGSSLMINPROTOCOLVERSION").only(TLS_VERSIONS),
          of("sslcert", "PGSSLCERT"),
          of("sslcertmode", "PGSSLCERTMODE").only("disable|allow"),
          of("sslcompression", "PGSSLCOMPRESSION").ignored(),
          of("sslcrl", "PGSSLCRL"),
          of("sslcrldir", "PGSSLCRLDIR").refused(),
          of("sslkey", "PGSSLKEY"),
          of("sslkeylogfile", "").refused(),
          of("sslmode", "PGSSLMODE").only("disable|allow|prefer|require|verify-ca|verify-full"),
          of("sslnegotiation", "PGSSLNEGOTIATION").as("sslNegotiation").only("postgres|direct"),
          of("sslpassword", ""),
          of("sslrootcert", "PGSSLROOTCERT"),
          of("sslsni", "PGSSLSNI").only("0|1"),
          of("target_session_attrs", "PGTARGETSESSIONATTRS")
              .only("any|read-write|primary|prefer-standby"),
          of("tcp_user_timeout", "").ignored(),
          of("user", "PGUSER"));

  /** The journal has its own timeouts, and its own ways to find the primary and to prepare. */
  private static final Set<String> IGNORED_OF_DRIVER =
      Set.of(
          "loadBalanceHosts",
          "loginTimeout",
          "preferQueryMode",
          "prepareThreshold",
          "socketTimeout",
          "targetServerType");

  /** The parameters with restricted values that concern neither TLS nor the login. */
  private static final Set<String> HARMLESS =
      Set.of(
          "connect_timeout",
          "max_protocol_version",
          "min_protocol_version",
          "target_session_attrs");

  /** A password that a wrong separator has joined to another value. Errors would quote it. */
  private static final Pattern JOINED_PASSWORD =
      Pattern.compile("(?i)(password|pwd)\\s*[=:]|://.*@");

  static Optional<Parameter> find(String name) {
    return LIBPQ.stream()
        .filter(each -> each.name.equals(name))
        .findFirst()
        .or(() -> ofDriver(name));
  }

  private static Optional<Parameter> ofDriver(String name) {
    if (PGProperty.forName(name) == null) {
      return Optional.empty();
    }
    Parameter parameter = of(name, "");
    if (name.startsWith("socketFactory") || name.startsWith("PG")) {
      return Optional.of(parameter.refused());
    }
    return Optional.of(IGNORED_OF_DRIVER.contains(name) ? parameter.ignored() : parameter);
  }

  /**
   * Refuses a value that a member cannot honour, without quoting it.
   *
   * @param label names the parameter and its source in the message
   */
  void check(String value, String label) {
    if (!value.isEmpty() && !supports(value)) {
      throw new IllegalArgumentException(
          values.isEmpty()
              ? label + " is not supported; remove it"
              : label + " has an unsupported value; it must match " + values);
    }
    if (!name.endsWith("password") && JOINED_PASSWORD.matcher(value).find()) {
      throw new IllegalArgumentException(
          label + " seems to include a password; check the separators");
    }
  }

  /**
   * Whether a variable with this value is meant for another program, and can be ignored without
   * risk.
   */
  boolean isForeign(String value) {
    return HARMLESS.contains(name) && !supports(value);
  }

  private boolean supports(String value) {
    return value.matches("(?is)" + values);
  }

  private static Parameter of(String name, String variable) {
    return new Parameter(name, variable, name, ANY);
  }

  private Parameter as(String otherProperty) {
    return new Parameter(name, variable, otherProperty, values);
  }

  private Parameter only(String supported) {
    return new Parameter(name, variable, property, supported);
  }

  private Parameter ignored() {
    return as("");
  }

  private Parameter refused() {
    return only("");
  }
}
