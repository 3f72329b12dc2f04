// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac.login;

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;

/**
 * An OpenID Connect issuer whose tokens are accepted.
 *
 * @param issuer the issuer's URL, as it appears in its tokens
 * @param audience the audience that tokens must name: the client id of this cluster
 * @param keys the URL or file path of the issuer's JSON Web Key Set; empty to take the URL from the
 *     issuer's discovery document
 * @param authorities a PEM file with the CAs for the issuer's certificate; empty for the default
 *     CAs
 * @param user the claim that names the user
 * @param roles the claim that names roles, if any
 * @param adminRole the value of that claim that grants the role {@code root}; empty if none does
 */
public record IssuerOptions(
    String issuer,
    String audience,
    String keys,
    Optional<Path> authorities,
    Claim user,
    Optional<Claim> roles,
    String adminRole) {
  /**
   * A claim of a token.
   *
   * @param name the claim's name; dots select nested objects, as in {@code realm_access.roles}
   * @param prefix the string that is prepended to the claim's value
   */
  public record Claim(String name, String prefix) {}

  /**
   * Validates the options.
   *
   * @throws IllegalArgumentException if an option is invalid; the message describes the problem
   */
  public IssuerOptions {
    requireSecure("the issuer's URL", issuer);
    if (isUrl(keys)) {
      requireSecure("the URL of the keys", keys);
    }
    if (audience.isEmpty()) {
      throw new IllegalArgumentException(
          "the client id is missing: without it, tokens for other services would be accepted");
    }
    if (user.name().isEmpty()) {
      throw new IllegalArgumentException("the name of the username claim is missing");
    }
  }

  static boolean isUrl(String text) {
    String lower = text.toLowerCase(Locale.ROOT);
    return lower.startsWith("https://") || lower.startsWith("http://");
  }

  /**
   * Requires a secure URL. An attacker who could replace the keys in transit could log in as any
   * user.
   *
   * @throws IllegalArgumentException unless {@code url} uses HTTPS or points to this machine
   */
  static void requireSecure(String what, String url) {
    URI uri;
    try {
      uri = new URI(url);
    } catch (URISyntaxException e) {
      throw new IllegalArgumentException(what + " must be a URL: " + e.getReason());
    }
    String host = uri.getHost();
    boolean isLocal =
        host != null
            && (host.equals("localhost") || host.equals("127.0.0.1") || host.equals("[::1]"));
    boolean isSecure = "https".equalsIgnoreCase(uri.getScheme());
    if (host == null || !(isSecure || (isLocal && "http".equalsIgnoreCase(uri.getScheme())))) {
      throw new IllegalArgumentException(what + " must begin with https://");
    }
  }
}
