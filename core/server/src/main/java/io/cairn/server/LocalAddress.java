// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Finds the source address for connections to other members. */
final class LocalAddress {
  private LocalAddress() {}

  /**
   * Returns the first IP address in the advertised peer URLs, skipping loopback and wildcard
   * addresses. Host names are not resolved. Returns null if there is no such address.
   */
  static @Nullable InetAddress of(List<String> advertisedPeerUrls) {
    return advertisedPeerUrls.stream()
        .map(url -> URI.create(url).getHost())
        .map(LocalAddress::literal)
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  private static @Nullable InetAddress literal(@Nullable String host) {
    if (host == null || !isLiteral(host)) {
      return null;
    }
    try {
      InetAddress address = InetAddress.getByName(host);
      return address.isLoopbackAddress() || address.isAnyLocalAddress() ? null : address;
    } catch (UnknownHostException e) {
      return null; // An invalid address such as 999.1.1.1, which peers cannot reach either.
    }
  }

  private static boolean isLiteral(String host) {
    return host.startsWith("[") || host.matches("[0-9.]+");
  }
}
