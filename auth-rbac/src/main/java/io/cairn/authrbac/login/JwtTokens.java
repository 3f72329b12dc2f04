// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac.login;

import io.cairn.authrbac.login.ExpiringCache.Entry;
import io.cairn.authrbac.login.TokenRefusal.Why;
import io.cairn.internal.LazyLane;
import io.cairn.spi.auth.AccessDirectory;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.auth.LoginAuthenticator.Login;
import io.cairn.spi.auth.PasswordCheck.Account;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.nio.charset.StandardCharsets;
import java.security.Key;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jose4j.jwa.AlgorithmConstraints;
import org.jose4j.jwa.AlgorithmConstraints.ConstraintType;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.MalformedClaimException;
import org.jose4j.jwt.NumericDate;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.lang.JoseException;
import org.jspecify.annotations.Nullable;

/**
 * Issues and verifies signed tokens that have etcd's claims: {@code username}, {@code revision}
 * (the auth revision), and {@code exp}.
 *
 * <p>Signatures are verified on a lane, once for each token. Expiry uses the wall clock, because a
 * token is valid on every member.
 *
 * <p>Any change to users or roles invalidates existing tokens for reading and writing keys. For all
 * other requests, a token stays valid until {@link AccessDirectory#credentialsSince} exceeds the
 * token's revision. An administrator can therefore make several changes with one token.
 */
final class JwtTokens implements Tokens {
  private static final String USER = "username";
  private static final String REVISION = "revision";

  /**
   * The claim that lists the roles of an account authenticated by a login plugin. etcd's tokens
   * have no such claim.
   */
  private static final String ROLES = "cairn-roles";

  private static final int IDENTITY_BYTES = 72;

  private final LoginOptions.TokenKind.Jwt options;
  private final TimeSource time;
  private final TokenVerifier<Identity> verifier;

  JwtTokens(
      LoginOptions.TokenKind.Jwt options, long bytesMax, Scheduler scheduler, TimeSource time) {
    this.options = options;
    this.time = time;
    this.verifier =
        new TokenVerifier<>(
            new FairQueue<>(new LazyLane(scheduler, "tokens"), time, bytesMax / 3),
            time::wallMillis,
            bytesMax - bytesMax / 3);
  }

  @Override
  public Login issue(String user, AccessDirectory users) {
    return issue(user, List.of(), users);
  }

  @Override
  public Login issue(Account account, AccessDirectory users) {
    return issue(account.user(), account.roles(), users);
  }

  private Login issue(String user, List<String> roles, AccessDirectory users) {
    Key key =
        options
            .key()
            .signing()
            .orElseThrow(() -> new StoreException(new Reason.TokensNotSignedHere()));
    JwtClaims claims = new JwtClaims();
    claims.setClaim(USER, user);
    claims.setClaim(REVISION, users.revision());
    if (!roles.isEmpty()) {
      claims.setStringListClaim(ROLES, roles);
    }
    long untilMillis = time.wallMillis() + options.lifetimeNanos() / 1_000_000;
    claims.setExpirationTime(NumericDate.fromMilliseconds(untilMillis));
    JsonWebSignature signature = signature(key);
    signature.setHeader("typ", "JWT");
    signature.setAlgorithmHeaderValue(options.key().method());
    signature.setPayload(claims.toJson());
    try {
      return new Login.Token(signature.getCompactSerialization());
    } catch (JoseException e) {
      throw new IllegalStateException("a token could not be signed: " + e.getMessage(), e);
    }
  }

  private static JsonWebSignature signature(Key key) {
    JsonWebSignature signature = new JsonWebSignature();
    signature.setKey(key);
    // etcd accepts keys that are shorter than the standard requires.
    signature.setDoKeyValidation(false);
    return signature;
  }

  @Override
  public CompletableFuture<Identity> identify(Caller caller, String token, AccessDirectory users) {
    Identity known = verifier.find(token);
    return known != null
        ? unlessRevoked(known, users)
        : verifier
            .verify(caller, token, 0, "", 0, () -> verify(token))
            .thenCompose(identity -> unlessRevoked(identity, users));
  }

  private static CompletableFuture<Identity> unlessRevoked(
      Identity identity, AccessDirectory users) {
    boolean isRevoked =
        identity.revision() < users.revision()
            && identity.revision() < users.credentialsSince(identity.user());
    return isRevoked
        ? new TokenRefusal(Why.OUTDATED, identity.user()).asFuture()
        : CompletableFuture.completedFuture(identity);
  }

  private Entry<Identity> verify(String token) {
    Identity identity;
    long fromMillis;
    long untilMillis;
    String payload = TokenJson.payloadOf(token);
    try {
      JsonWebSignature signature = signature(options.key().verifying());
      signature.setAlgorithmConstraints(
          new AlgorithmConstraints(ConstraintType.PERMIT, options.key().method()));
      signature.setCompactSerialization(token);
      if (!signature.verifySignature()) {
        throw new TokenRefusal(Why.SIGNATURE);
      }
      JwtClaims claims = JwtClaims.parse(payload);
      Number revision = claims.getClaimValue(REVISION, Number.class);
      String user = claims.getClaimValue(USER, String.class);
      if (revision == null) {
        throw new TokenRefusal(Why.MALFORMED);
      }
      if (user == null || !StandardCharsets.UTF_8.newEncoder().canEncode(user)) {
        throw new TokenRefusal(Why.USER, USER);
      }
      identity =
          new Identity(
              user,
              revision.longValue(),
              claims.getStringListClaimValue(ROLES).stream().distinct().sorted().toList());
      fromMillis = millis(claims.getNotBefore(), 0);
      untilMillis = millis(claims.getExpirationTime(), Long.MAX_VALUE);
    } catch (JoseException | InvalidJwtException | MalformedClaimException | RuntimeException e) {
      // The library's messages quote the token, so they are not logged.
      throw e instanceof TokenRefusal refusal ? refusal : new TokenRefusal(Why.MALFORMED);
    }
    long now = time.wallMillis();
    if (now < fromMillis || now >= untilMillis) {
      throw new TokenRefusal(now < fromMillis ? Why.NOT_YET_VALID : Why.EXPIRED, identity.user());
    }
    int bytes = IDENTITY_BYTES + 2 * identity.user().length();
    for (String role : identity.roles()) {
      bytes += IDENTITY_BYTES + 2 * role.length();
    }
    return new Entry<>(identity, bytes, untilMillis);
  }

  private static long millis(@Nullable NumericDate date, long absent) {
    return date == null ? absent : date.getValueInMillis();
  }
}
