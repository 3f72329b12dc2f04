// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac.login;

import java.util.Optional;

/**
 * The options that control how users log in.
 *
 * @param tokens the kind of token that a password login returns
 * @param idleNanos how long a simple token is valid without being used
 * @param bcryptCost the cost of hashing a new password: the logarithm of the number of rounds
 * @param issuer an issuer whose tokens are accepted in addition to those of this cluster
 * @param heapBytes the member's heap, of which logins, tokens, users and roles get fixed shares
 */
public record LoginOptions(
    TokenKind tokens,
    long idleNanos,
    int bcryptCost,
    Optional<IssuerOptions> issuer,
    long heapBytes) {
  /** The minimum cost that bcrypt allows. */
  public static final int COST_MIN = 4;

  /** The maximum cost that bcrypt allows. */
  public static final int COST_MAX = 31;

  /** etcd's defaults. */
  public static final LoginOptions DEFAULT =
      new LoginOptions(new TokenKind.Simple(), 300_000_000_000L, 10);

  /**
   * Creates options with the default heap size, which corresponds to a server's default memory
   * budget.
   */
  public LoginOptions(
      TokenKind tokens, long idleNanos, int bcryptCost, Optional<IssuerOptions> issuer) {
    this(tokens, idleNanos, bcryptCost, issuer, 192 << 20);
  }

  /** Creates options without an external token issuer. */
  public LoginOptions(TokenKind tokens, long idleNanos, int bcryptCost) {
    this(tokens, idleNanos, bcryptCost, Optional.empty());
  }

  /** Returns a copy of these options with the heap size set to {@code bytes}. */
  public LoginOptions withHeapBytes(long bytes) {
    return new LoginOptions(tokens, idleNanos, bcryptCost, issuer, bytes);
  }

  /** Kinds of tokens. */
  public sealed interface TokenKind {
    /** No tokens: only certificates identify callers. */
    record None() implements TokenKind {}

    /** Random tokens that the members keep in memory. */
    record Simple() implements TokenKind {}

    /**
     * Signed tokens, which any member with the key accepts.
     *
     * @param key the key for signing and verifying
     * @param lifetimeNanos how long a token is valid
     */
    record Jwt(SigningKey key, long lifetimeNanos) implements TokenKind {}
  }
}
