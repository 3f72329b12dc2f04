// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cairn.distribution.config.ConfigException;
import io.cairn.server.option.Flag;
import io.cairn.spi.plugin.Settings;
import io.cairn.spi.tls.ListenAddress;
import io.cairn.spi.tls.ListenAddress.Security;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;

/**
 * Parses URL lists as etcd does: URLs are separated by commas and have no paths. The result is
 * sorted and has no duplicates.
 */
final class UrlList {
  /** The operating system's limit on the length of a Unix socket path. */
  private static final int SOCKET_BYTES_MAX = 107;

  private UrlList() {}

  static List<String> parse(Flag<String> flag, Settings values) {
    return parse(flag.name(), flag.of(values));
  }

  /**
   * Parses the URLs in {@code text}.
   *
   * @throws ConfigException if a URL is invalid
   */
  static List<String> parse(String option, String text) {
    TreeSet<String> urls = new TreeSet<>();
    for (String part : text.split(",", -1)) {
      String url = withLowerCaseScheme(part.strip());
      try {
        check(url);
      } catch (IllegalArgumentException e) {
        throw ConfigException.syntax("invalid value for flag -" + option + ": " + e.getMessage());
      }
      urls.add(url);
    }
    return List.copyOf(urls);
  }

  /**
   * The addresses of the URLs in {@code text}. A single address may accept both plain text and TLS.
   */
  static List<ListenAddress> addresses(String option, String text) {
    Map<ListenAddress, Security> addresses = new LinkedHashMap<>();
    for (String url : parse(option, text)) {
      addresses.merge(
          isSocket(url)
              ? ListenAddress.ofSocket(socket(url), Security.PLAIN)
              : new ListenAddress(bindAddress(option, url), Security.PLAIN),
          scheme(url).endsWith("s") ? Security.TLS : Security.PLAIN,
          (one, other) -> one == other ? one : Security.BOTH);
    }
    return addresses.entrySet().stream()
        .map(entry ->
            new ListenAddress(entry.getKey().address(), entry.getValue(), entry.getKey().socket()))
        .toList();
  }

  private static String withLowerCaseScheme(String url) {
    int colon = url.indexOf(':');
    return colon < 0
        ? url
        : url.substring(0, colon).toLowerCase(Locale.ROOT) + url.substring(colon);
  }

  /**
   * The address on which to listen for {@code url}.
   *
   * @throws ConfigException if the host is neither an IP address nor {@code localhost}
   */
  static InetSocketAddress bindAddress(String option, String url) {
    String authority = authority(url);
    // In a URL, the percent sign that introduces an IPv6 zone ID is escaped as %25 (RFC 6874).
    String host = hostOf(authority).replace("%25", "%");
    boolean isIp = host.matches("[0-9.]+") || host.contains(":");
    if (!isIp && !host.equals("localhost")) {
      throw ConfigException.invalid(
          "--"
              + option
              + ": expected IP in URL for binding ("
              + url
              + "); use 0.0.0.0 for all addresses of the machine");
    }
    return new InetSocketAddress(host, port(authority));
  }

  /** Whether the URL has a host to which others can connect. */
  static boolean hasHost(String url) {
    return !scheme(url).startsWith("http") || !host(url).isEmpty();
  }

  static String scheme(String url) {
    int end = url.indexOf("://");
    if (end < 0) {
      // As in Go, "unix:/path" is a valid URL even though it lacks the "//".
      return url.startsWith("unix:") ? "unix" : url.startsWith("unixs:") ? "unixs" : "";
    }
    return url.substring(0, end);
  }

  /** Whether the URL names a Unix socket. */
  static boolean isSocket(String url) {
    return scheme(url).startsWith("unix");
  }

  /** The path of a Unix socket. As in etcd, the URL's host is part of the path. */
  static Path socket(String url) {
    String path = url.substring(url.indexOf(':') + 1);
    return Path.of(path.startsWith("//") ? path.substring(2) : path);
  }

  private static void check(String url) {
    switch (scheme(url)) {
      case "http", "https" -> {
        String authority = authority(url);
        if (authority.indexOf('/') >= 0) {
          throw new IllegalArgumentException("URL must not contain a path");
        }
        if (authority.lastIndexOf(':') <= authority.lastIndexOf(']') || port(authority) < 0) {
          throw new IllegalArgumentException("URL address does not have the form \"host:port\"");
        }
        if (!authority.startsWith("[") && authority.indexOf(':') != authority.lastIndexOf(':')) {
          throw new IllegalArgumentException(
              "an IPv6 address must be in brackets, as in http://[::1]:2379");
        }
      }
      case "unix", "unixs" -> {
        String path = socket(url).toString();
        if (path.isEmpty()) {
          throw new IllegalArgumentException("the URL lacks the path of the Unix socket");
        }
        if (path.getBytes(UTF_8).length > SOCKET_BYTES_MAX) {
          throw new IllegalArgumentException(
              "the path of a Unix socket must have at most " + SOCKET_BYTES_MAX + " bytes");
        }
      }
      case "" ->
          throw new IllegalArgumentException(
              "a URL must begin with http://, https://, unix:// or unixs://");
      default ->
          throw new IllegalArgumentException("URL scheme must be http, https, unix, or unixs");
    }
  }

  /**
   * Returns the URL's host, port and optional path. User information, the query and the fragment
   * are dropped.
   */
  private static String authority(String url) {
    String rest = url.substring(url.indexOf("://") + 3).split("[?#]", 2)[0];
    return rest.substring(rest.lastIndexOf('@') + 1);
  }

  /** Rejects {@code url} if it names a Unix socket, which peers could not reach. */
  static void refuseSocket(String option, String url) {
    if (isSocket(url)) {
      throw ConfigException.invalid(
          "--%s=%s must be \"host:port\": other members cannot reach a Unix socket"
              .formatted(option, url));
    }
  }

  /** The host of {@code url}, without brackets. */
  static String host(String url) {
    return isSocket(url) ? "localhost" : hostOf(authority(url));
  }

  private static String hostOf(String authority) {
    String host = authority.substring(0, authority.lastIndexOf(':'));
    return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
  }

  private static int port(String authority) {
    try {
      int port = Integer.parseInt(authority.substring(authority.lastIndexOf(':') + 1));
      return port >= 0 && port <= 65_535 ? port : -1;
    } catch (NumberFormatException e) {
      return -1;
    }
  }
}
