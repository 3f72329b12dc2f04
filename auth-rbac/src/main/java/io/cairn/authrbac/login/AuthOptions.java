// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac.login;

import static io.cairn.spi.plugin.Option.Type.TEXT;

import io.cairn.authrbac.login.IssuerOptions.Claim;
import io.cairn.authrbac.login.LoginOptions.TokenKind;
import io.cairn.spi.plugin.Option;
import io.cairn.spi.plugin.Protection;
import io.cairn.spi.plugin.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Resolves the authentication options. */
public final class AuthOptions {
  private static final long NANOS_PER_SECOND = 1_000_000_000;
  private static final int COST_DEFAULT = 10;
  private static final String JWT_LIFETIME = "5m";
  private static final String ISSUER = "oidc-issuer-url";
  private static final List<String> JWT_OPTIONS =
      List.of("priv-key", "pub-key", "sign-method", "ttl");

  private final Settings values;

  /** Reads the options from {@code values}. */
  public AuthOptions(Settings values) {
    this.values = values;
  }

  /** The declarations of the options. */
  public static List<Option> all() {
    return List.of(
        Option.of(
            "auth-token",
            TEXT,
            "simple",
            "Kind of tokens: 'simple', or 'jwt,sign-method=...,...'."),
        Option.number("bcrypt-cost", COST_DEFAULT, "Cost of hashing a password, 4 to 31."),
        Option.number("auth-token-ttl", 300, "Seconds for which an idle token is valid."),
        Option.text(ISSUER, "OpenID Connect issuer whose tokens are accepted.")
            .protecting(Protection.REPLACEABLE.asLogin().alsoCalled("oidc-issuer", "oidc-url"))
            .sameOnAllMembers(),
        Option.text("oidc-client-id", "Audience that the issuer's tokens must name.")
            .sameOnAllMembers(),
        Option.text(
            "oidc-keys", "URL or file of the issuer's keys, if it has no discovery document."),
        Option.text("oidc-ca-file", "CAs that sign the issuer's certificate.")
            .protecting(Protection.REPLACEABLE.onlyWith(ISSUER)),
        Option.of("oidc-username-claim", TEXT, "sub", "Claim that names the user.")
            .sameOnAllMembers(),
        Option.of("oidc-username-prefix", TEXT, "oidc:", "Prefix added to the user's name.")
            .sameOnAllMembers(),
        Option.text("oidc-roles-claim", "Claim that names the user's roles.").sameOnAllMembers(),
        Option.text("oidc-roles-prefix", "Prefix added to the name of each role.")
            .protecting(Protection.REPLACEABLE.allowingEmpty())
            .sameOnAllMembers(),
        Option.text("oidc-admin-role", "Value of the roles claim that grants the role root.")
            .sameOnAllMembers());
  }

  /**
   * Parses the options into {@link LoginOptions}, and reads the key files that the options refer
   * to.
   */
  public LoginOptions resolve() {
    long cost = values.number("bcrypt-cost");
    boolean isPossible = cost >= LoginOptions.COST_MIN && cost <= LoginOptions.COST_MAX;
    return new LoginOptions(
        tokens(),
        Math.multiplyExact(
            Math.min(values.number("auth-token-ttl"), Integer.MAX_VALUE), NANOS_PER_SECOND),
        isPossible ? (int) cost : COST_DEFAULT,
        issuer());
  }

  private Optional<IssuerOptions> issuer() {
    String url = values.text(ISSUER);
    if (url.isEmpty()) {
      for (Option option : all()) {
        boolean isDetail = option.name().startsWith("oidc-") && !option.name().equals(ISSUER);
        if (isDetail && values.isGiven(option.name())) {
          throw new IllegalArgumentException(
              "--" + option.name() + " has no effect without --" + ISSUER);
        }
      }
      return Optional.empty();
    }
    String keys = values.text("oidc-keys");
    if (!keys.isEmpty() && !IssuerOptions.isUrl(keys) && !Files.isReadable(Path.of(keys))) {
      throw new IllegalArgumentException("--oidc-keys names neither a URL nor a readable file");
    }
    String roles = values.text("oidc-roles-claim");
    if (roles.isEmpty() && !values.text("oidc-admin-role").isEmpty()) {
      throw new IllegalArgumentException(
          "--oidc-admin-role has no effect without --oidc-roles-claim");
    }
    String authorities = values.text("oidc-ca-file");
    try {
      return Optional.of(
          new IssuerOptions(
              url,
              values.text("oidc-client-id"),
              keys,
              authorities.isEmpty() ? Optional.empty() : Optional.of(Path.of(authorities)),
              new Claim(values.text("oidc-username-claim"), values.text("oidc-username-prefix")),
              roles.isEmpty()
                  ? Optional.empty()
                  : Optional.of(new Claim(roles, values.text("oidc-roles-prefix"))),
              values.text("oidc-admin-role")));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("--" + ISSUER + ": " + e.getMessage());
    }
  }

  private TokenKind tokens() {
    List<String> words = values.words("auth-token");
    String kind = words.isEmpty() ? "" : words.getFirst();
    return switch (kind) {
      case "" -> new TokenKind.None();
      case "simple" -> new TokenKind.Simple();
      case "jwt" -> jwt(words.subList(1, words.size()));
      default -> throw refused("the kind must be 'simple' or 'jwt'");
    };
  }

  private TokenKind jwt(List<String> words) {
    Map<String, String> given = new TreeMap<>();
    List<String> unknown = new ArrayList<>();
    for (String word : words) {
      String[] pair = word.split("=", 2); // A file name may contain an equals sign.
      if (pair.length != 2 || given.put(pair[0], pair[1]) != null) {
        throw refused(
            "each jwt option must have the form name=value and appear once; found \""
                + word
                + "\"");
      }
      if (!JWT_OPTIONS.contains(pair[0])) {
        unknown.add(pair[0]);
      }
    }
    if (!unknown.isEmpty()) {
      throw refused("unknown jwt options " + unknown + "; the choices are " + JWT_OPTIONS);
    }
    try {
      return new TokenKind.Jwt(
          SigningKey.read(
              given.getOrDefault("sign-method", ""),
              path(given, "pub-key"),
              path(given, "priv-key")),
          values.parseNanos(given.getOrDefault("ttl", JWT_LIFETIME)));
    } catch (IOException e) {
      throw refused("cannot read the key: " + e.getMessage());
    } catch (IllegalArgumentException e) {
      throw refused(String.valueOf(e.getMessage()));
    }
  }

  private static Optional<Path> path(Map<String, String> given, String name) {
    return Optional.ofNullable(given.get(name)).filter(text -> !text.isEmpty()).map(Path::of);
  }

  private static IllegalArgumentException refused(String why) {
    return new IllegalArgumentException("--auth-token: " + why);
  }
}
