// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac.login;

import io.cairn.authrbac.login.ExpiringCache.Entry;
import io.cairn.authrbac.login.IssuerKeys.KeySet;
import io.cairn.authrbac.login.TokenRefusal.Why;
import io.cairn.internal.LazyLane;
import io.cairn.spi.auth.AccessDirectory;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.store.Caller;
import io.cairn.spi.tls.TlsProvider;
import java.util.concurrent.CompletableFuture;
import org.jose4j.jwa.AlgorithmConstraints;
import org.jose4j.jwa.AlgorithmConstraints.ConstraintType;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.VerificationJwkSelector;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.MalformedClaimException;
import org.jose4j.lang.JoseException;
import org.jspecify.annotations.Nullable;

/**
 * Verifies tokens from an OpenID Connect issuer. Signature, audience and validity are checked on a
 * lane. The result is cached until the issuer's keys change.
 *
 * <p>A token may name hundreds of groups, so only the names that match an existing role are cached.
 * After a change of users or roles, the role names are read again from the token that the client
 * sends.
 */
@ThreadSafe
final class IssuerTokens {
  /**
   * The accepted signature algorithms, which are all asymmetric. An issuer's keys are public, so
   * they cannot serve as shared secrets.
   */
  private static final AlgorithmConstraints ALGORITHMS =
      new AlgorithmConstraints(
          ConstraintType.PERMIT,
          "RS256",
          "RS384",
          "RS512",
          "PS256",
          "PS384",
          "PS512",
          "ES256",
          "ES384",
          "ES512",
          "EdDSA");

  private static final int VERIFIED_BYTES = 128;

  /**
   * A valid token.
   *
   * @param generation the generation of the keys that verified the token
   */
  private record Verified(Identity identity, long generation, long untilMillis) {
    private Entry<Verified> entry() {
      int bytes = VERIFIED_BYTES + identity.user().length() + 4 * identity.roles().size();
      return new Entry<>(this, bytes, untilMillis);
    }
  }

  private final IssuerOptions options;
  private final boolean refusesOthers;
  private final IssuerKeys keys;
  private final TimeSource time;
  private final TokenVerifier<Verified> verifier;

  IssuerTokens(
      IssuerOptions options,
      LoginOptions logins,
      TlsProvider tls,
      Scheduler scheduler,
      TimeSource time,
      EventLog log) {
    LoginMemory memory = LoginMemory.of(logins);
    long queueBytes = memory.issuerTokens() * 2 / 5;
    this.options = options;
    this.refusesOthers = !(logins.tokens() instanceof LoginOptions.TokenKind.Jwt);
    this.keys = new IssuerKeys(options, tls, memory.issuerKeyQueue(), scheduler, time, log);
    this.time = time;
    this.verifier =
        new TokenVerifier<>(
            new FairQueue<>(new LazyLane(scheduler, "issuer-tokens"), time, queueBytes),
            time::wallMillis,
            memory.issuerTokens() - queueBytes);
  }

  /**
   * Verifies {@code token} and returns its identity. Returns null if the token is not from this
   * issuer and may have been issued by the cluster itself.
   */
  @Nullable CompletableFuture<Identity> identify(
      Caller caller, String token, AccessDirectory users) {
    if (token.indexOf('.') == token.lastIndexOf('.')) {
      return null;
    }
    Verified known = verifier.find(token);
    if (known == null) {
      IssuerClaims claims = IssuerClaims.parse(token, options);
      String issuer = claims == null ? null : claims.issuer();
      if (!options.issuer().equals(issuer)) {
        return issuer != null && refusesOthers
            ? new TokenRefusal(Why.ISSUER, issuer).asFuture()
            : null;
      }
    }
    KeySet fresh = keys.findFresh();
    if (known != null && fresh != null && known.generation == fresh.generation()) {
      return CompletableFuture.completedFuture(identity(token, known, users));
    }
    return (fresh == null ? keys.refresh(caller) : CompletableFuture.completedFuture(fresh))
        .thenCompose(set ->
            verifyOnLane(caller, token, users)
                .exceptionallyCompose(
                    failure -> retryWithNewKeys(caller, token, users, set, failure)))
        .thenApply(verified -> identity(token, verified, users));
  }

  /** Returns the memory used by the cache and the queue. */
  long bytes() {
    return verifier.bytes();
  }

  private CompletableFuture<Verified> retryWithNewKeys(
      Caller caller, String token, AccessDirectory users, KeySet tried, Throwable failure) {
    TokenRefusal refusal = TokenRefusal.of(failure);
    if (refusal == null || refusal.why() != Why.ISSUER_KEY) {
      return CompletableFuture.failedFuture(failure);
    }
    return keys.refresh(caller)
        .thenCompose(set ->
            set.generation() == tried.generation()
                ? refusal.asFuture()
                : verifyOnLane(caller, token, users));
  }

  private Identity identity(String token, Verified verified, AccessDirectory users) {
    if (verified.identity.revision() == users.revision()) {
      return verified.identity;
    }
    Identity identity = claimsOf(token).identity(users);
    return verifier.put(
            token, new Verified(identity, verified.generation, verified.untilMillis).entry())
        .identity;
  }

  private CompletableFuture<Verified> verifyOnLane(
      Caller caller, String token, AccessDirectory users) {
    return verifier.verify(
        caller, token, keys.latest().generation(), "", 0, () -> verify(token, users).entry());
  }

  private Verified verify(String token, AccessDirectory users) {
    KeySet set = keys.latest();
    try {
      requireSignature(token, set);
      IssuerClaims claims = claimsOf(token);
      long untilMillis = claims.validate(time.wallMillis());
      return new Verified(claims.identity(users), set.generation(), untilMillis);
    } catch (JoseException | MalformedClaimException | RuntimeException e) {
      // Do not log the library's exception message, because it quotes the token.
      throw e instanceof TokenRefusal refusal ? refusal : new TokenRefusal(Why.MALFORMED);
    }
  }

  /**
   * Verifies the signature. If the token does not name a key, every key of the matching type is
   * tried.
   */
  private static void requireSignature(String token, KeySet set) throws JoseException {
    JsonWebSignature signature = new JsonWebSignature();
    signature.setAlgorithmConstraints(ALGORITHMS);
    signature.setCompactSerialization(token);
    ALGORITHMS.checkConstraint(signature.getAlgorithmHeaderValue());
    for (JsonWebKey key : new VerificationJwkSelector().selectList(signature, set.keys())) {
      signature.setKey(key.getKey());
      if (signature.verifySignature()) {
        return;
      }
    }
    String id = signature.getKeyIdHeaderValue();
    throw new TokenRefusal(Why.ISSUER_KEY, id == null ? "" : id);
  }

  private IssuerClaims claimsOf(String token) {
    IssuerClaims claims = IssuerClaims.parse(token, options);
    if (claims == null) {
      throw new TokenRefusal(Why.MALFORMED);
    }
    return claims;
  }
}
