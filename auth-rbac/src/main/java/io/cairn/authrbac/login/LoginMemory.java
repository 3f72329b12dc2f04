// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac.login;

/**
 * Divides 1/64 of the heap among the caches and queues of logins and tokens.
 *
 * <p>That memory is divided into 32 shares. This class assigns 27 shares. Another four belong to
 * the kernel's queue of logins, and one is left for the fixed tables of the queues.
 *
 * @param passwordCache recently verified passwords
 * @param passwordQueue passwords that wait to be checked or hashed
 * @param simpleTokens the simple tokens of this cluster
 * @param signedTokens the cache and queue for the signed tokens of this cluster
 * @param issuerTokens the cache and queue for the tokens of an OpenID Connect issuer
 * @param issuerKeyQueue requests that wait for the keys of that issuer
 */
record LoginMemory(
    long passwordCache,
    long passwordQueue,
    long simpleTokens,
    long signedTokens,
    long issuerTokens,
    long issuerKeyQueue) {
  /**
   * The maximum memory for logins and tokens. It is enough for 150,000 simple tokens. Finding
   * expired entries requires a full scan, so the number of entries must be bounded.
   */
  private static final long BYTES_MAX = 40 << 20;

  static LoginMemory of(LoginOptions options) {
    long part = Math.min(BYTES_MAX, options.heapBytes() / 64) / 32;
    long tokens = (options.issuer().isPresent() ? 9 : 20) * part;
    // Beside signed tokens, only the console's sessions are simple.
    long simple = options.tokens() instanceof LoginOptions.TokenKind.Jwt ? part : tokens;
    return options.issuer().isPresent()
        ? new LoginMemory(part, 6 * part, simple, tokens - simple, 9 * part, 2 * part)
        : new LoginMemory(part, 6 * part, simple, tokens - simple, 0, 0);
  }
}
