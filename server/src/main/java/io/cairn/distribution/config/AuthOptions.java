// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.config;

import static io.cairn.distribution.config.Option.Kind.TEXT;
import static io.cairn.distribution.config.Option.Kind.UNSIGNED;
import static io.cairn.distribution.config.OptionSection.WORKS;

import io.cairn.authrbac.login.IssuerOptions;
import io.cairn.authrbac.login.IssuerOptions.Claim;
import io.cairn.authrbac.login.LoginOptions;
import io.cairn.authrbac.login.LoginOptions.TokenKind;
import io.cairn.authrbac.login.SigningKey;
import io.cairn.environment.FileFailure;
import io.cairn.environment.GoDuration;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Resolves the authentication options. */
final class AuthOptions {
  private static final long NANOS_PER_SECOND = 1_000_000_000;
  private static final int COST_DEFAULT = 10;
  private static final String JWT_LIFETIME = "5m";
  private static final String ISSUER = "oidc-issuer-url";
  private static final List<String> JWT_OPTIONS =
      List.of("priv-key", "pub-key", "sign-method", "ttl");

  private final Configuration values;

  AuthOptions(Configuration values) {
    this.values = values;
  }

  static OptionSection section() {
    return new OptionSection("Auth")
        .add("auth-token", TEXT, "simple", WORKS, "Tokens: 'simple', or 'jwt,sign-method=...,...'.")
        .add("bcrypt-cost", UNSIGNED, "10", WORKS, "Cost of hashing a password, 4 to 31.")
        .add("auth-token-ttl", UNSIGNED, "300", WORKS, "Seconds for which an idle token is valid.")
        .add(ISSUER, TEXT, "", WORKS, "OpenID Connect issuer whose tokens are accepted.")
        .add("oidc-client-id", TEXT, "", WORKS, "Audience that its tokens must name.")
        .add("oidc-keys", TEXT, "", WORKS, "URL or file of its keys, if it does not tell them.")
        .add("oidc-ca-file", TEXT, "", WORKS, "Authorities of its certificate.")
        .add("oidc-username-claim", TEXT, "sub", WORKS, "Claim that names the user.")
        .add("oidc-username-prefix", TEXT, "oidc:", WORKS, "Put before that name.")
        .add("oidc-roles-claim", TEXT, "", WORKS, "Claim that names roles.")
        .add("oidc-roles-prefix", TEXT, "", WORKS, "Put before those names.");
  }

  /** Returns the typed options, after reading the key files that they name. */
  LoginOptions resolve() {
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
      for (Option option : section().options()) {
        boolean isDetail = option.name().startsWith("oidc-") && !option.name().equals(ISSUER);
        if (isDetail && values.isGiven(option.name())) {
          throw ConfigException.invalid(
              "--" + option.name() + " has no effect without --" + ISSUER);
        }
      }
      return Optional.empty();
    }
    String roles = values.text("oidc-roles-claim");
    String authorities = values.text("oidc-ca-file");
    try {
      return Optional.of(
          new IssuerOptions(
              url,
              values.text("oidc-client-id"),
              values.text("oidc-keys"),
              authorities.isEmpty() ? Optional.empty() : Optional.of(Path.of(authorities)),
              new Claim(values.text("oidc-username-claim"), values.text("oidc-username-prefix")),
              roles.isEmpty()
                  ? Optional.empty()
                  : Optional.of(new Claim(roles, values.text("oidc-roles-prefix")))));
    } catch (IllegalArgumentException e) {
      throw ConfigException.invalid("--" + ISSUER + ": " + e.getMessage());
    }
  }

  private TokenKind tokens() {
    List<String> words = values.words("auth-token");
    String kind = words.isEmpty() ? "" : words.getFirst();
    return switch (kind) {
      case "" -> new TokenKind.None();
      case "simple" -> new TokenKind.Simple();
      case "jwt" -> jwt(words.subList(1, words.size()));
      default -> throw refused("the kind must be 'simple' or 'jwt', not \"" + kind + "\"");
    };
  }

  private static TokenKind jwt(List<String> words) {
    Map<String, String> given = new TreeMap<>();
    List<String> unknown = new ArrayList<>();
    for (String word : words) {
      String[] pair = word.split("=", 2); // A file name may contain an equals sign.
      if (pair.length != 2 || given.put(pair[0], pair[1]) != null) {
        throw refused("jwt takes name=value, each name once, not \"" + word + "\"");
      }
      if (!JWT_OPTIONS.contains(pair[0])) {
        unknown.add(pair[0]);
      }
    }
    if (!unknown.isEmpty()) {
      throw refused("jwt has no " + unknown + "; there are " + JWT_OPTIONS);
    }
    try {
      return new TokenKind.Jwt(
          SigningKey.read(
              given.getOrDefault("sign-method", ""),
              path(given, "pub-key"),
              path(given, "priv-key")),
          GoDuration.parse(given.getOrDefault("ttl", JWT_LIFETIME)));
    } catch (IOException e) {
      throw refused("cannot read the key: " + FileFailure.describe(e));
    } catch (IllegalArgumentException e) {
      throw refused(String.valueOf(e.getMessage()));
    }
  }

  private static Optional<Path> path(Map<String, String> given, String name) {
    return Optional.ofNullable(given.get(name)).filter(text -> !text.isEmpty()).map(Path::of);
  }

  private static ConfigException refused(String why) {
    return ConfigException.invalid("--auth-token: " + why);
  }
}
