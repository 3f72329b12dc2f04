// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The address of a member.
 *
 * @param isSecure whether it uses TLS
 * @param host a name or an IP address
 * @param port the port
 */
record PeerUrl(boolean isSecure, String host, int port) {
  private static final int PORT_MAX = 65535;

  /**
   * Matches hosts that {@link URI} does not recognize, such as {@code etcd_1:2380}. The names of
   * containers and pods may contain underscores, and the system's resolver accepts them.
   */
  private static final Pattern NAME_AND_PORT = Pattern.compile("([\\w.-]+):([0-9]{1,5})");

  /**
   * Parses a URL.
   *
   * @throws IllegalArgumentException saying what is wrong with it
   */
  static PeerUrl parse(String text) {
    URI uri;
    try {
      uri = new URI(text);
    } catch (URISyntaxException e) {
      throw new IllegalArgumentException("'" + text + "' is not a URL: " + e.getReason(), e);
    }
    String host = uri.getHost();
    int port = uri.getPort();
    Matcher named = NAME_AND_PORT.matcher(String.valueOf(uri.getRawAuthority()));
    if (host == null && named.matches()) {
      host = named.group(1);
      port = Integer.parseInt(named.group(2));
    }
    boolean isSecure = "https".equals(uri.getScheme());
    if (!(isSecure || "http".equals(uri.getScheme())) || host == null || port < 0) {
      throw new IllegalArgumentException(
          "'" + text + "' is not a peer URL; expected 'http://host:port' or 'https://host:port'");
    }
    if (port < 1 || port > PORT_MAX) {
      throw new IllegalArgumentException(
          "'" + text + "' has no port from 1 to " + PORT_MAX + ": " + port);
    }
    boolean bracketed = host.startsWith("[") && host.endsWith("]");
    return new PeerUrl(isSecure, bracketed ? host.substring(1, host.length() - 1) : host, port);
  }

  /** Formats the URL for log and error messages. */
  String text() {
    String name = host.contains(":") ? "[" + host + "]" : host;
    return (isSecure ? "https://" : "http://") + name + ":" + port;
  }

  /** The address, if the host is an IP literal; null if it is a name that has to be resolved. */
  @Nullable InetSocketAddress literal() {
    byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
    if (address == null) {
      return null;
    }
    try {
      return new InetSocketAddress(InetAddress.getByAddress(address), port);
    } catch (UnknownHostException e) {
      throw new IllegalStateException("an IP address cannot have " + address.length + " bytes", e);
    }
  }
}
