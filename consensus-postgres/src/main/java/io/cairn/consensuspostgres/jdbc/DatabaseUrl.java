// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.jdbc;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The address of a database and the parameters of a connection. As in libpq, the connection string
 * has priority, then its service, then the environment. Error messages never include a value,
 * because it could be a password.
 */
public final class DatabaseUrl {
  private static final String DEFAULT_PORT = "5432";
  private static final Pattern HOST =
      Pattern.compile("(\\[[0-9A-Fa-f:.]+]|[\\w.-]+)(?::(\\d{1,5}))?");

  // Only the constructor changes these collections.
  private final Map<String, String> properties = new TreeMap<>();
  private final List<String> ignored = new ArrayList<>();

  private final LibpqFiles files;
  private final List<Host> hosts;
  private final String database;

  /**
   * A database server.
   *
   * @param name the name that its certificate and the password file must have
   * @param address the name or IP address to connect to
   */
  record Host(String name, String address, int port) {
    @Override
    public String toString() {
      return (name.contains(":") ? "[" + name + "]" : name) + ":" + port;
    }
  }

  private DatabaseUrl(String text, Map<String, String> environment) {
    files = new LibpqFiles(environment);
    addDefaults(ConnectionString.parse(text), each -> "'" + each.name() + "' in the URL");
    String service = properties.getOrDefault("service", environment.getOrDefault("PGSERVICE", ""));
    if (!service.isEmpty()) {
      addDefaults(files.service(service), each -> "'" + each.name() + "' in the service file");
    }
    addDefaults(variables(environment), each -> "the variable " + each.variable());
    properties.values().removeIf(String::isEmpty);
    hosts = parseHosts(properties);
    database = properties.getOrDefault("dbname", user());
    properties.keySet().removeAll(List.of("host", "hostaddr", "port", "dbname", "service"));
    TlsSockets.check(properties);
  }

  /**
   * Parses a URL such as {@code postgresql://user@host:port,host:port/database?name=value},
   * optionally prefixed with {@code jdbc:}. Also accepts the keyword form {@code host=...
   * dbname=...}.
   *
   * @param environment holds libpq's variables
   * @throws IllegalArgumentException if the text is malformed, or a parameter is not supported
   */
  public static DatabaseUrl parse(String text, Map<String, String> environment) {
    return new DatabaseUrl(text, environment);
  }

  /** Parses a URL in an empty environment. */
  public static DatabaseUrl parse(String text) {
    return parse(text, Map.of());
  }

  private Map<String, String> variables(Map<String, String> environment) {
    Map<String, String> values = new TreeMap<>();
    for (Parameter parameter : Parameter.LIBPQ) {
      String value = environment.getOrDefault(parameter.variable(), "");
      if (value.isEmpty()) {
        continue;
      }
      if (parameter.isForeign(value)) {
        ignored.add("the variable " + parameter.variable());
      } else {
        values.put(parameter.name(), value);
      }
    }
    return values;
  }

  /** Takes the parameters that no earlier source has set. */
  private void addDefaults(Map<String, String> source, Function<Parameter, String> label) {
    source.forEach((name, value) -> {
      Parameter parameter = Parameter.find(name).orElseThrow();
      if (parameter.property().isEmpty()) {
        ignored.add(label.apply(parameter));
      } else if (properties.putIfAbsent(parameter.property(), value) == null) {
        parameter.check(value, label.apply(parameter));
      }
    });
    // The older ways to demand TLS must also override the sslmode of a later source.
    if (source.getOrDefault("ssl", "false").matches("(?i)(true)?")) {
      properties.putIfAbsent("sslmode", "verify-full");
    } else if ("1".equals(source.get("requiressl"))) {
      properties.putIfAbsent("sslmode", "require");
    }
    if ("".equals(properties.get("sslmode"))) {
      // A template with an unset variable must not select the weak default.
      throw new IllegalArgumentException("'sslmode' in the URL or the service file is empty");
    }
  }

  private static List<Host> parseHosts(Map<String, String> given) {
    String[] addresses = given.getOrDefault("hostaddr", "").split(",", -1);
    String[] names = given.containsKey("host") ? given.get("host").split(",", -1) : addresses;
    String[] ports = given.getOrDefault("port", "").split(",", -1);
    if (ports.length != 1 && ports.length != names.length) {
      throw new IllegalArgumentException(
          "the URL or PGPORT must have one port, or one for each host");
    }
    if (given.containsKey("hostaddr") && addresses.length != names.length) {
      throw new IllegalArgumentException(
          "'hostaddr' in the URL or PGHOSTADDR must have one address for each host");
    }
    return IntStream.range(0, names.length)
        .mapToObj(
            i -> parseHost(names[i], addresses[i % addresses.length], ports[i % ports.length]))
        .toList();
  }

  private static Host parseHost(String text, String address, String listedPort) {
    if (text.isEmpty() || text.startsWith("/") || text.startsWith("@")) {
      throw new IllegalArgumentException(
          "the URL or PGHOST must name a host; Unix-domain sockets are not supported");
    }
    boolean isBareIpv6 = !text.startsWith("[") && text.indexOf(':') != text.lastIndexOf(':');
    Matcher host = HOST.matcher(isBareIpv6 ? "[" + text + "]" : text);
    if (!host.matches()) {
      throw ConnectionString.malformed();
    }
    String port =
        Objects.requireNonNullElse(host.group(2), listedPort.isEmpty() ? DEFAULT_PORT : listedPort);
    if (!port.matches("[1-9]\\d{0,4}") || Integer.parseInt(port) > 65_535) {
      throw new IllegalArgumentException(
          "a port in the URL or in PGPORT is not a number from 1 to 65535");
    }
    String name = host.group(1).replaceAll("[\\[\\]]", "");
    return new Host(name, address.isEmpty() ? name : address, Integer.parseInt(port));
  }

  private String user() {
    return properties.getOrDefault("user", System.getProperty("user.name"));
  }

  /** The hosts, each as {@code host:port}. */
  public List<String> hosts() {
    return hosts.stream().map(Host::toString).toList();
  }

  /** Names the parameters that are set but have no effect. */
  public List<String> ignored() {
    return List.copyOf(ignored);
  }

  Host host(int index) {
    return hosts.get(index);
  }

  /** Returns the JDBC URL for connecting to one host. */
  String jdbcUrl(Host host) {
    return "jdbc:postgresql://" + host + "/" + URLEncoder.encode(database, StandardCharsets.UTF_8);
  }

  /** Returns the value of each {@link Parameter#property}. */
  Map<String, String> properties() {
    return Collections.unmodifiableMap(properties);
  }

  LibpqFiles files() {
    return files;
  }

  /** Reads the password for a host from libpq's password file. */
  Optional<String> findStoredPassword(Host host) {
    return files.findPassword(
        properties.get("passfile"),
        List.of(host.name(), Integer.toString(host.port()), database, user()));
  }

  /** The hosts and the database, without user and parameters. */
  @Override
  public String toString() {
    return String.join(",", hosts()) + "/" + database;
  }
}
