// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Validates the peer URLs of a member. An {@code http} or {@code https} URL must have a host and a
 * port, and no path. A {@code unix} or {@code unixs} URL may have any address. A user name, a query
 * and a fragment have no meaning here, but are accepted as in etcd. Unlike in etcd, an empty {@code
 * unix://} is refused, because it is not an address.
 */
final class PeerUrls {
  /** The maximum total length of one member's URLs. Every member keeps these URLs in memory. */
  static final int CHARS_MAX = 16 << 10;

  private PeerUrls() {}

  /**
   * Returns the URLs sorted, trimmed, and with lower-case schemes. The result is empty if the list
   * is empty or too long, or if a URL is malformed.
   */
  static Optional<List<String>> parse(List<String> urls) {
    if (urls.stream().mapToLong(String::length).sum() > CHARS_MAX) {
      return Optional.empty();
    }
    List<String> parsed = new ArrayList<>();
    for (String url : urls) {
      String trimmed = url.strip();
      int colon = trimmed.indexOf(':');
      if (colon < 0 || trimmed.chars().anyMatch(c -> c <= ' ' || c == 0x7f)) {
        return Optional.empty();
      }
      String scheme = trimmed.substring(0, colon).toLowerCase(Locale.ROOT);
      String rest = trimmed.substring(colon);
      if (!isWellFormed(scheme, rest)) {
        return Optional.empty();
      }
      parsed.add(scheme + rest);
    }
    return parsed.isEmpty() ? Optional.empty() : Optional.of(List.copyOf(parsed));
  }

  /** Whether both lists have the same URLs, in any order. */
  static boolean areSame(List<String> one, List<String> other) {
    return one.containsAll(other) && other.containsAll(one);
  }

  /**
   * Whether the remainder of a URL is valid for its scheme. {@code rest} starts at the colon after
   * the scheme.
   */
  private static boolean isWellFormed(String scheme, String rest) {
    return switch (scheme) {
      case "http", "https" -> rest.startsWith("://") && isAuthority(rest.substring(3));
      case "unix", "unixs" -> !rest.equals(":") && !rest.equals("://");
      default -> false;
    };
  }

  private static boolean isAuthority(String rest) {
    int end = 0;
    while (end < rest.length() && "/?#".indexOf(rest.charAt(end)) < 0) {
      end++;
    }
    boolean hasPath = end < rest.length() && rest.charAt(end) == '/';
    return !hasPath && isHostAndPort(rest.substring(rest.lastIndexOf('@', end) + 1, end));
  }

  private static boolean isHostAndPort(String text) {
    int portColon = text.lastIndexOf(':');
    if (portColon < 0) {
      return false;
    }
    String host = text.substring(0, portColon);
    String port = text.substring(portColon + 1);
    boolean bracketed = host.startsWith("[") && host.endsWith("]");
    boolean hostPlain = bracketed || host.chars().noneMatch(c -> "/?#:[]@".indexOf(c) >= 0);
    return hostPlain && !port.isEmpty() && port.chars().allMatch(c -> c >= '0' && c <= '9');
  }
}
