// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac.login;

import io.cairn.authrbac.login.TokenRefusal.Why;
import io.cairn.spi.auth.AccessDirectory;
import io.cairn.spi.auth.Identity;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.MalformedClaimException;
import org.jose4j.jwt.NumericDate;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jspecify.annotations.Nullable;

/** Interprets a token's claims according to the issuer's options. Does not check the signature. */
record IssuerClaims(JwtClaims claims, IssuerOptions options) {
  /** The allowed clock skew between issuer and member. */
  private static final long SKEW_MILLIS = 30_000;

  private static final String ROOT = "root";

  /** Parses the claims of a token. Returns null if the token is not a JSON Web Token. */
  static @Nullable IssuerClaims parse(String token, IssuerOptions options) {
    try {
      return new IssuerClaims(JwtClaims.parse(TokenJson.payloadOf(token)), options);
    } catch (InvalidJwtException | RuntimeException e) {
      return null;
    }
  }

  /** The claim {@code iss}, or null. */
  @Nullable String issuer() {
    return claims.getClaimValue("iss") instanceof String issuer ? issuer : null;
  }

  /**
   * Checks the audience and the period of validity. The {@code azp} claim is not accepted in place
   * of the audience. That claim only names the client that obtained the token, and the client may
   * have sent the token to any service.
   *
   * @return the token's expiry time
   */
  long validate(long nowMillis) throws MalformedClaimException {
    List<String> audience = claims.getAudience();
    if (!audience.contains(options.audience())) {
      boolean isParty = options.audience().equals(claims.getClaimValue("azp"));
      throw new TokenRefusal(
          isParty ? Why.AUTHORIZED_PARTY_ONLY : Why.AUDIENCE, audience.toString());
    }
    NumericDate from = claims.getNotBefore();
    if (from != null && nowMillis + SKEW_MILLIS < from.getValueInMillis()) {
      throw new TokenRefusal(Why.NOT_YET_VALID);
    }
    NumericDate until = claims.getExpirationTime();
    if (until == null) {
      throw new TokenRefusal(Why.NO_EXPIRY);
    }
    if (nowMillis - SKEW_MILLIS >= until.getValueInMillis()) {
      throw new TokenRefusal(Why.EXPIRED);
    }
    return until.getValueInMillis() + SKEW_MILLIS;
  }

  /**
   * Returns the user and roles that the token names. Roles that do not exist in {@code users} are
   * omitted.
   */
  Identity identity(AccessDirectory users) {
    Map<String, Object> all = claims.getClaimsMap();
    IssuerOptions.Claim user = options.user();
    // Reject a name with an unpaired surrogate, because encoding it for the Raft log would change
    // the name.
    if (!(find(all, user.name()) instanceof String name)
        || name.isEmpty()
        || !StandardCharsets.UTF_8.newEncoder().canEncode(name)) {
      throw new TokenRefusal(Why.USER, user.name());
    }
    // Some issuers send a string instead of a boolean.
    if (user.name().equals("email")
        && !String.valueOf(all.getOrDefault("email_verified", true)).equalsIgnoreCase("true")) {
      throw new TokenRefusal(Why.EMAIL);
    }
    List<String> roles =
        options
            .roles()
            .map(claim -> roles(find(all, claim.name()), claim.prefix(), users))
            .orElse(List.of());
    return new Identity(user.prefix() + name, users.revision(), roles);
  }

  private List<String> roles(@Nullable Object value, String prefix, AccessDirectory users) {
    List<?> names =
        value instanceof List<?> list ? list : value == null ? List.of() : List.of(value);
    return names.stream()
        .filter(name -> name instanceof String text && !text.isEmpty())
        // Whoever can name a group or a namespace must not become an administrator by that.
        .filter(name -> name.equals(options.adminRole()) || isOrdinaryRole(prefix + name, users))
        .map(name -> name.equals(options.adminRole()) ? ROOT : prefix + name)
        .distinct()
        .sorted()
        // Intern the role names, so that the cache shares these strings with the user records.
        .map(String::intern)
        .toList();
  }

  private static boolean isOrdinaryRole(String role, AccessDirectory users) {
    return !role.equals(ROOT) && users.hasRole(role);
  }

  /**
   * Follows a dotted path through nested objects. A name on the path may itself contain dots, as in
   * {@code kubernetes.io.namespace}.
   */
  private static @Nullable Object find(Map<?, ?> object, String path) {
    Object value = object.get(path);
    for (int dot = path.indexOf('.'); value == null && dot >= 0; dot = path.indexOf('.', dot + 1)) {
      if (object.get(path.substring(0, dot)) instanceof Map<?, ?> inner) {
        value = find(inner, path.substring(dot + 1));
      }
    }
    return value;
  }
}
