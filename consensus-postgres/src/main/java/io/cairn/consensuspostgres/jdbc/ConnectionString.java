// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.jdbc;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Splits a connection string of libpq or JDBC into its parameters. Error messages never include
 * text that could be part of a password.
 */
final class ConnectionString {
  private static final Pattern URL =
      Pattern.compile(
          "(jdbc:)?postgres(?:ql)?://(?:([^:@/?]*)(?::([^@/?]*))?@)?([^@/?]*)(?:/([^@?]*))?(?:\\?(.*))?");
  private static final Pattern KEYWORD =
      Pattern.compile(
          "\\G\\s*(\\w+)\\s*=\\s*(?:'((?:[^'\\\\]|\\\\.)*+)'|((?:[^\\s'\\\\]|\\\\.)++))\\s*");

  private final Map<String, String> parameters = new TreeMap<>();

  /** Whether the next parameter could be the rest of a password that lacks its quoting. */
  private boolean mayBeInPassword;

  private ConnectionString() {}

  /**
   * Returns the parameters of a URL, or of a list such as {@code host=... dbname=...}.
   *
   * @throws IllegalArgumentException if the text is malformed or has an unknown parameter
   */
  static Map<String, String> parse(String text) {
    ConnectionString parsed = new ConnectionString();
    if (text.contains("://") && !KEYWORD.matcher(text).lookingAt()) {
      parsed.readUrl(text.strip());
    } else {
      parsed.readKeywords(text);
    }
    return parsed.parameters;
  }

  private void readUrl(String text) {
    Matcher url = URL.matcher(text);
    if (!url.matches()) {
      throw malformed();
    }
    boolean isJdbc = url.group(1) != null;
    List<String> names = List.of("user", "password", "host", "dbname");
    for (int i = 0; i < names.size(); i++) {
      String part = url.group(i + 2);
      if (part != null && !part.isEmpty()) {
        parameters.put(names.get(i), decode(part, isJdbc));
      }
    }
    if (url.group(4).contains(",")) {
      parameters.put("port", ""); // libpq does not apply PGPORT to a URL with several hosts.
    }
    String query = Objects.requireNonNullElse(url.group(6), "");
    mayBeInPassword = query.contains("@");
    for (String pair : query.split("&", -1)) {
      String[] parts = pair.split("=", 2);
      if (!pair.isEmpty()) {
        put(parts[0], parts.length == 2 ? decode(parts[1], isJdbc) : null);
      }
    }
  }

  /** Decodes a part of a URL. A plus sign means a space for JDBC, but is literal for libpq. */
  private static String decode(String text, boolean isJdbc) {
    try {
      return URLDecoder.decode(isJdbc ? text : text.replace("+", "%2B"), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException _) {
      throw malformed(); // The cause is omitted, because its message would quote the URL.
    }
  }

  private void readKeywords(String text) {
    Matcher pair = KEYWORD.matcher(text);
    int end = 0;
    while (pair.find()) {
      String value = pair.group(2) != null ? pair.group(2) : pair.group(3);
      put(pair.group(1), value.replaceAll("\\\\(.)", "$1"));
      end = pair.end();
    }
    if (end == 0 || end < text.length()) {
      throw malformed();
    }
  }

  private void put(String name, @Nullable String value) {
    if (Parameter.find(name).isEmpty()) {
      throw new IllegalArgumentException(
          mayBeInPassword || value == null || !name.matches("[A-Za-z_-]+")
              ? "the URL has an unknown parameter, which is not shown because it could be part of"
                  + " a password; check the names, and percent-encode special characters"
              : "the URL has the unknown parameter '" + name + "'");
    }
    parameters.put(name, Objects.requireNonNullElse(value, "true"));
    mayBeInPassword |= name.endsWith("password");
  }

  static IllegalArgumentException malformed() {
    return new IllegalArgumentException(
        "the URL must have the form postgresql://user@host:port/database?name=value or"
            + " 'host=... dbname=...'; percent-encode special characters in a password");
  }
}
