// SPDX-License-Identifier: Apache-2.0
package io.cairn.archives3;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.exception.SdkClientException;

/**
 * Chooses a proxy by {@code HTTPS_PROXY}, {@code HTTP_PROXY} and {@code NO_PROXY}, as Go programs
 * do. The SDK would use one variable for both schemes, and knows no domains or networks in {@code
 * NO_PROXY}.
 */
final class Proxies {
  private static final String LOOPBACK = "localhost,127.0.0.0/8,::1,";
  private static final Pattern PROXY =
      Pattern.compile(
          "(?i)(?:http://|(?!\\w+://))(?:([^:]*)(?::(.*))?@)?([\\w.-]+|\\[[\\p{XDigit}:.]+])(?::(\\d{1,5}))?/?");

  private final Map<String, String> environment;

  /** A proxy server. The user is empty if the server needs no login. */
  record Server(InetSocketAddress address, PasswordAuthentication login) {}

  Proxies(Map<String, String> environment) {
    this.environment = environment;
  }

  /**
   * Returns the proxy for a URL.
   *
   * @throws SdkClientException if the variable is malformed. The message does not quote its value
   */
  Optional<Server> find(URI url) {
    String name = url.getScheme().toUpperCase(Locale.ROOT) + "_PROXY";
    if (variable(name).isEmpty() || isExempt(url)) {
      return Optional.empty();
    }
    Matcher parts = PROXY.matcher(variable(name));
    if (!parts.matches()) {
      throw malformed(name);
    }
    try {
      int port = Integer.parseInt(Objects.requireNonNullElse(parts.group(4), "80"));
      return Optional.of(
          new Server(
              InetSocketAddress.createUnresolved(parts.group(3), port),
              new PasswordAuthentication(
                  decode(parts.group(1)), decode(parts.group(2)).toCharArray())));
    } catch (IllegalArgumentException _) {
      throw malformed(name); // The cause would quote a part of the password.
    }
  }

  private static SdkClientException malformed(String variable) {
    return SdkClientException.create(
        variable + " must have the form http://[user:password@]host[:port]");
  }

  private boolean isExempt(URI url) {
    String host = url.getHost().toLowerCase(Locale.ROOT);
    int port = url.getPort() >= 0 ? url.getPort() : url.getScheme().equals("https") ? 443 : 80;
    return Stream.of((LOOPBACK + variable("NO_PROXY")).toLowerCase(Locale.ROOT).split("[,\\s]+"))
        .map(entry -> entry.replaceFirst("^\\*?\\.", "").replaceFirst(":" + port + "$", ""))
        .anyMatch(entry ->
            entry.equals("*") || ("." + host).endsWith("." + entry) || isInNetwork(host, entry));
  }

  private static boolean isInNetwork(String host, String network) {
    String[] parts = network.split("/", 2);
    try {
      byte[] address = InetAddress.ofLiteral(host).getAddress();
      byte[] base = InetAddress.ofLiteral(parts[0]).getAddress();
      int freeBits = parts.length == 1 ? 0 : Byte.SIZE * base.length - Integer.parseInt(parts[1]);
      return address.length == base.length
          && new BigInteger(1, address).xor(new BigInteger(1, base)).bitLength() <= freeBits;
    } catch (IllegalArgumentException _) {
      return false; // One of the two is a name.
    }
  }

  private String variable(String name) {
    String upper = environment.getOrDefault(name, "").strip();
    return upper.isEmpty()
        ? environment.getOrDefault(name.toLowerCase(Locale.ROOT), "").strip()
        : upper;
  }

  private static String decode(@Nullable String text) {
    return text == null ? "" : URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
  }
}
