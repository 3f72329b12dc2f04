// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac.login;

import io.cairn.spi.plugin.PluginContext;
import jakarta.inject.Inject;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The options that control how users log in.
 *
 * <p>This is not a record, because Dagger does not inject records.
 */
public final class LoginOptions {
  /** The minimum cost that bcrypt allows. */
  public static final int COST_MIN = 4;

  /** The maximum cost that bcrypt allows. */
  public static final int COST_MAX = 31;

  /** etcd's defaults. */
  public static final LoginOptions DEFAULT =
      new LoginOptions(new TokenKind.Simple(), 300_000_000_000L, 10);

  private final TokenKind tokens;
  private final long idleNanos;
  private final int bcryptCost;
  private final Optional<IssuerOptions> issuer;
  private final long heapBytes;

  /** Creates the options. */
  public LoginOptions(
      TokenKind tokens,
      long idleNanos,
      int bcryptCost,
      Optional<IssuerOptions> issuer,
      long heapBytes) {
    this.tokens = tokens;
    this.idleNanos = idleNanos;
    this.bcryptCost = bcryptCost;
    this.issuer = issuer;
    this.heapBytes = heapBytes;
  }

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

  /** Reads the options of a server. */
  @Inject
  public LoginOptions(PluginContext server) {
    LoginOptions read = new AuthOptions(server.settings()).resolve();
    this(read.tokens, read.idleNanos, read.bcryptCost, read.issuer, server.heapBytes());
  }

  /** Returns a copy of these options with the heap size set to {@code bytes}. */
  public LoginOptions withHeapBytes(long bytes) {
    return new LoginOptions(tokens, idleNanos, bcryptCost, issuer, bytes);
  }

  /** The kind of token that a password login returns. */
  public TokenKind tokens() {
    return tokens;
  }

  /** How long a simple token is valid without being used. */
  public long idleNanos() {
    return idleNanos;
  }

  /** The cost of hashing a new password: the logarithm of the number of rounds. */
  public int bcryptCost() {
    return bcryptCost;
  }

  /** An issuer whose tokens are accepted in addition to those of this cluster. */
  public Optional<IssuerOptions> issuer() {
    return issuer;
  }

  /** The size of the member's heap. Logins, tokens, users and roles get fixed shares of it. */
  public long heapBytes() {
    return heapBytes;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof LoginOptions options && values().equals(options.values());
  }

  @Override
  public int hashCode() {
    return values().hashCode();
  }

  private List<Object> values() {
    return List.of(tokens, idleNanos, bcryptCost, issuer, heapBytes);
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
