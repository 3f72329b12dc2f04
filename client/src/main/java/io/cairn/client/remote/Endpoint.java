// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.remote;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The client address of a member. An IPv6 host includes its brackets. */
public record Endpoint(String host, int port, boolean isSecure) {
  private static final int DEFAULT_PORT = 2379;
  private static final Pattern FORM =
      Pattern.compile("(?:(https?)://)?([\\w.-]+|\\[[\\p{XDigit}:.]+])(?::(\\d{1,5}))?/?");

  /** Parses a URL. Without a scheme, it uses TLS if the client has TLS settings. */
  public static Endpoint parse(String url, boolean hasTls) {
    if (url.contains("@")) {
      throw new IllegalArgumentException("an endpoint must not contain a user or a password");
    }
    Matcher parts = FORM.matcher(url);
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          "the endpoint '" + url + "' must have the form http[s]://host:port");
    }
    int port = parts.group(3) == null ? DEFAULT_PORT : Integer.parseInt(parts.group(3));
    if (port < 1 || port > 65_535) {
      throw new IllegalArgumentException("the endpoint '" + url + "' has an invalid port");
    }
    if (hasTls && "http".equals(parts.group(1))) {
      throw new IllegalArgumentException(
          "the endpoint '" + url + "' would ignore the TLS settings; use https");
    }
    return new Endpoint(parts.group(2), port, hasTls || "https".equals(parts.group(1)));
  }

  /** Checks a name for TLS, and returns it in the form of a {@link #host}. */
  public static String parseServerName(String name) {
    String host = name.matches("[^\\[]*:.*:.*") ? "[" + name + "]" : name;
    Matcher parts = FORM.matcher(host);
    if (!parts.matches() || !parts.group(2).equals(host)) {
      throw new IllegalArgumentException(
          "a server name must be a host name or an address, without a scheme or a port");
    }
    return host;
  }

  @Override
  public String toString() {
    return (isSecure ? "https://" : "http://") + host + ":" + port;
  }
}
