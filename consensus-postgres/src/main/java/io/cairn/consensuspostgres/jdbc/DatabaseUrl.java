// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.jdbc;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.postgresql.PGProperty;

/**
 * The address of a database, in the syntax of libpq or JDBC. Error messages never include a value
 * that could be a password.
 */
public final class DatabaseUrl {
  private static final String DEFAULT_PORT = "5432";
  private static final Pattern URI =
      Pattern.compile(
          "(jdbc:)?postgres(?:ql)?://(?:([^:@/?]*)(?::([^@/?]*))?@)?([^@/?]*)(?:/([^@?]*))?(?:\\?(.*))?");
  private static final Pattern KEYWORD =
      Pattern.compile(
          "\\G\\s*(\\w+)\\s*=\\s*(?:'((?:[^'\\\\]|\\\\.)*+)'|((?:[^\\s'\\\\]|\\\\.)++))\\s*");
  private static final Pattern HOST =
      Pattern.compile("(\\[[0-9A-Fa-f:.]+]|[\\w.-]+)(?::(\\d{1,5}))?");

  /** Maps libpq parameter names to their equivalents in the JDBC driver. */
  private static final Map<String, String> RENAMED =
      Map.of(
          "application_name", "ApplicationName",
          "channel_binding", "channelBinding",
          "connect_timeout", "connectTimeout",
          "gssencmode", "gssEncMode",
          "require_auth", "requireAuth",
          "sslnegotiation", "sslNegotiation");

  /**
   * Matches the URL parameters that are ignored. They are unnecessary, because the journal has its
   * own timeouts and its own way of finding the primary.
   */
  private static final Pattern IGNORED =
      Pattern.compile(
          "target_session_attrs|targetServerType|load_balance_hosts|loadBalanceHosts|keepalives\\w*"
              + "|tcp_user_timeout|client_encoding|loginTimeout|socketTimeout|prepareThreshold"
              + "|preferQueryMode");

  private final List<String> hosts;
  private final String database;
  private final Map<String, String> properties;

  private DatabaseUrl(List<String> hosts, String database, Map<String, String> properties) {
    this.hosts = hosts;
    this.database = database;
    this.properties = properties;
  }

  /**
   * Parses a URL such as {@code postgresql://user@host:port,host:port/database?name=value},
   * optionally prefixed with {@code jdbc:}. Also accepts the keyword form {@code host=...
   * dbname=...}.
   *
   * @throws IllegalArgumentException if the text is malformed
   */
  public static DatabaseUrl parse(String text) {
    Map<String, String> given =
        text.contains("://") && !KEYWORD.matcher(text).lookingAt()
            ? ofUri(text.strip())
            : ofKeywords(text);
    List<String> hosts = hosts(given.getOrDefault("host", ""), given.getOrDefault("port", ""));
    String database = given.getOrDefault("dbname", given.getOrDefault("user", ""));
    if (database.isEmpty()) {
      throw new IllegalArgumentException("the URL names no database");
    }
    given.keySet().removeAll(List.of("host", "port", "dbname"));
    return new DatabaseUrl(hosts, database, driverProperties(given));
  }

  private static Map<String, String> ofUri(String text) {
    Matcher uri = URI.matcher(text);
    if (!uri.matches()) {
      throw malformed();
    }
    boolean isJdbc = uri.group(1) != null;
    Map<String, String> given = new TreeMap<>();
    List<String> names = List.of("user", "password", "host", "dbname");
    for (int i = 0; i < names.size(); i++) {
      String part = uri.group(i + 2);
      if (part != null && !part.isEmpty()) {
        given.put(names.get(i), decode(part, isJdbc));
      }
    }
    for (String pair : Objects.requireNonNullElse(uri.group(6), "").split("&", -1)) {
      String[] parts = pair.split("=", 2);
      if (!pair.isEmpty()) {
        given.put(parts[0], parts.length == 2 ? decode(parts[1], isJdbc) : "true");
      }
    }
    return given;
  }

  /** Decodes a part of a URL. A plus sign means a space for JDBC, but is literal for libpq. */
  private static String decode(String text, boolean isJdbc) {
    try {
      return URLDecoder.decode(isJdbc ? text : text.replace("+", "%2B"), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException _) {
      throw malformed(); // The cause is omitted, because its message would quote the URL.
    }
  }

  private static Map<String, String> ofKeywords(String text) {
    Map<String, String> given = new TreeMap<>();
    Matcher pair = KEYWORD.matcher(text);
    int end = 0;
    while (pair.find()) {
      String value = pair.group(2) != null ? pair.group(2) : pair.group(3);
      given.put(pair.group(1), value.replaceAll("\\\\(.)", "$1"));
      end = pair.end();
    }
    if (end == 0 || end < text.length()) {
      throw malformed();
    }
    return given;
  }

  private static List<String> hosts(String names, String portList) {
    if (names.isEmpty() || names.startsWith("/")) {
      throw new IllegalArgumentException(
          "the URL must name a host; Unix-domain sockets are not supported");
    }
    String[] hosts = names.split(",", -1);
    String[] ports = portList.split(",", -1);
    if (ports.length != 1 && ports.length != hosts.length) {
      throw new IllegalArgumentException("the URL must have one port, or one for each host");
    }
    List<String> found = new ArrayList<>();
    for (int i = 0; i < hosts.length; i++) {
      boolean isBareIpv6 =
          !hosts[i].startsWith("[") && hosts[i].indexOf(':') != hosts[i].lastIndexOf(':');
      Matcher host = HOST.matcher(isBareIpv6 ? "[" + hosts[i] + "]" : hosts[i]);
      if (!host.matches()) {
        throw malformed();
      }
      String port = host.group(2) != null ? host.group(2) : ports[ports.length == 1 ? 0 : i];
      port = port.isEmpty() ? DEFAULT_PORT : port;
      if (!port.matches("[1-9]\\d{0,4}") || Integer.parseInt(port) > 65_535) {
        throw new IllegalArgumentException("a port in the URL is not a number from 1 to 65535");
      }
      found.add(host.group(1) + ":" + port);
    }
    return List.copyOf(found);
  }

  private static Map<String, String> driverProperties(Map<String, String> given) {
    Map<String, String> properties = new TreeMap<>();
    given.forEach((key, value) -> {
      String name = RENAMED.getOrDefault(key, key);
      if (IGNORED.matcher(name).matches()) {
        return;
      }
      if (PGProperty.forName(name) == null
          || name.startsWith("socketFactory")
          || name.startsWith("PG")) {
        throw new IllegalArgumentException(
            given.containsKey("password")
                ? "the URL has a parameter that is not supported; percent-encode '&' in a password"
                : "the URL has the parameter '" + key + "', which is not supported");
      }
      properties.put(name, value);
    });
    // As in libpq, naming a root certificate turns on verification.
    if (properties.remove("sslrootcert", "system")) {
      properties.put("sslfactory", SystemCaSockets.class.getName());
      properties.put("sslmode", "verify-full");
    } else if (properties.containsKey("sslrootcert")) {
      properties.replace("sslmode", "require", "verify-ca");
    }
    return properties;
  }

  private static IllegalArgumentException malformed() {
    return new IllegalArgumentException(
        "the URL must have the form postgresql://user@host:port/database?name=value or"
            + " 'host=... dbname=...'; percent-encode special characters in a password");
  }

  /** The hosts, each as {@code host:port}. */
  public List<String> hosts() {
    return hosts;
  }

  /** Returns the JDBC URL for connecting to one host. */
  String jdbcUrl(String host) {
    return "jdbc:postgresql://" + host + "/" + URLEncoder.encode(database, StandardCharsets.UTF_8);
  }

  /** Returns the connection parameters, with the names that the JDBC driver expects. */
  Map<String, String> properties() {
    return Collections.unmodifiableMap(properties);
  }

  /** The hosts and the database, without user and parameters. */
  @Override
  public String toString() {
    return String.join(",", hosts) + "/" + database;
  }
}
