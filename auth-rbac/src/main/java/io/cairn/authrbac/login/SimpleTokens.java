// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac.login;

import io.cairn.authrbac.login.LoginOptions.TokenKind;
import io.cairn.authrbac.login.TokenRefusal.Why;
import io.cairn.authrbac.state.IssuedTokens;
import io.cairn.authrbac.state.Logout;
import io.cairn.internal.AccountLogin;
import io.cairn.spi.auth.AccessDirectory;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.auth.LoginAuthenticator.Login;
import io.cairn.spi.auth.PasswordCheck.Account;
import io.cairn.spi.auth.UserRecord;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import jakarta.inject.Singleton;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * etcd's simple tokens: 16 random letters, a dot, and the index of the log entry that issued the
 * token. Every member that has applied the entry accepts the token. The token expires on a member
 * when it has been idle there for too long.
 *
 * <p>Where logins return signed tokens, only the console's sessions are simple tokens. They then
 * have the fixed lifetime of a signed token.
 *
 * <p>The entry holds a fingerprint of the letters, so a copy of the log does not reveal tokens.
 *
 * <p>When the memory limit is reached, tokens are evicted from the users that have the most, least
 * recently used first. So even if one user logs in for every request, other users keep their
 * tokens.
 */
@Singleton
@ThreadSafe
public final class SimpleTokens implements Tokens, IssuedTokens {
  private static final int LETTERS = 16;
  private static final int FINGERPRINT_BYTES = 16;

  /**
   * The memory used per token, including the token object, its random letters, and its map key and
   * node.
   */
  private static final int TOKEN_BYTES = 136;

  private static final int ROLE_BYTES = 48;

  private static final class Token {
    // The fields high and low together hold the first 128 bits of SHA-256(token fingerprint).
    private final long high;
    private final long low;
    private final String user;
    private final Bytes password;
    // The user's roles if a login plugin authenticated the user; null for a stored user.
    private final @Nullable List<String> roles;
    // The time at which the token was issued or last used. For a token issued through a login
    // plugin, this is always the time of issue. Any thread may write this field, and it does not
    // matter which concurrent write wins.
    private volatile long usedNanos;
    // The random part of the token, cached to avoid computing a hash for each request. Any thread
    // may set this field, always to the same value.
    private volatile byte @Nullable [] letters;

    private Token(ByteBuffer digest, UserRecord user, long nowNanos) {
      this.high = digest.getLong();
      this.low = digest.getLong();
      this.user = user.name();
      this.password = user.password();
      this.roles = user.noPassword() ? user.roles() : null;
      this.usedNanos = nowNanos;
    }

    private boolean has(String fingerprint) {
      ByteBuffer digest = ByteBuffer.wrap(sha256(fingerprint));
      return digest.getLong() == high && digest.getLong() == low;
    }

    /**
     * The user name is included in the size, because the token keeps the name in memory after the
     * user is deleted.
     */
    private long bytes() {
      return (long) TOKEN_BYTES
          + user.length()
          + (roles == null
              ? 0
              : roles.stream().mapToLong(role -> ROLE_BYTES + 2L * role.length()).sum());
    }
  }

  /**
   * A candidate for eviction.
   *
   * @param rank how many tokens of the same user have been used more recently
   */
  private record Candidate(long index, String user, long idleNanos, int rank) {}

  private final RandomGenerator random;
  private final TimeSource time;
  private final long ttlNanos;
  private final boolean isRenewedByUse;
  private final long bytesMax;

  /**
   * The tokens, keyed by the index of the log entry that issued them. Writers hold the lock;
   * readers do not.
   */
  private final Map<Long, Token> issued = new ConcurrentHashMap<>();

  // Guarded by this.
  private long bytes;
  private long sweptNanos;

  /** Creates an empty set of tokens with the idle timeout of {@code options}. */
  public SimpleTokens(LoginOptions options, TimeSource time, RandomGenerator random) {
    this.random = random;
    this.time = time;
    this.isRenewedByUse = !(options.tokens() instanceof TokenKind.Jwt);
    this.ttlNanos =
        options.tokens() instanceof TokenKind.Jwt jwt ? jwt.lifetimeNanos() : options.idleNanos();
    this.bytesMax = LoginMemory.of(options).simpleTokens();
    this.sweptNanos = time.nanos();
  }

  @Override
  public Login issue(String user, AccessDirectory users) {
    String secret = newSecret();
    return new Login.Command(secret + ".", new AuthRequest.Authenticate(user, fingerprint(secret)));
  }

  @Override
  public Login issue(Account account, AccessDirectory users) {
    String secret = newSecret();
    return new Login.Command(
        secret + ".", new AccountLogin(fingerprint(secret), account).request());
  }

  /**
   * Returns the command that ends {@code token}. This member may have forgotten a token that others
   * still accept, so each member verifies it when it applies the command.
   */
  CompletableFuture<Login> logOut(@Nullable String token) {
    if (token == null || issuedAt(token) == 0) {
      return CompletableFuture.failedFuture(new StoreException(new Reason.AuthenticationFailed()));
    }
    Logout logout = new Logout(issuedAt(token), fingerprint(token.substring(0, LETTERS)));
    return CompletableFuture.completedFuture(new Login.Command("", logout.command()));
  }

  @Override
  public synchronized void ended(Logout logout) {
    Token token = issued.get(logout.index());
    if (token != null && token.has(logout.fingerprint())) {
      remove(logout.index());
    }
  }

  private String newSecret() {
    StringBuilder secret = new StringBuilder(LETTERS);
    for (int i = 0; i < LETTERS; i++) {
      int letter = random.nextInt(52);
      secret.append((char) (letter < 26 ? 'a' + letter : 'A' + letter - 26));
    }
    return secret.toString();
  }

  @Override
  public synchronized void issued(String fingerprint, long index, UserRecord user) {
    long now = time.nanos();
    Token token = new Token(ByteBuffer.wrap(sha256(fingerprint)), user, now);
    boolean isFull = bytes + token.bytes() > bytesMax;
    if (isFull || now - sweptNanos > ttlNanos) {
      sweptNanos = now;
      issued.forEach((key, held) -> {
        if (isExpired(held, now)) {
          remove(key);
        }
      });
    }
    if (isFull) {
      // Free an eighth of the cache at a time, so that sorting is rare.
      shrinkTo(bytesMax - Math.max(bytesMax / 8, token.bytes()), now);
    }
    remove(index);
    issued.put(index, token);
    bytes += token.bytes();
  }

  private void shrinkTo(long target, long now) {
    List<Candidate> all = new ArrayList<>();
    issued.forEach(
        (index, token) -> all.add(new Candidate(index, token.user, now - token.usedNanos, 0)));
    all.sort(Comparator.comparingLong(Candidate::idleNanos).thenComparingLong(one -> -one.index));
    Map<String, Integer> counts = new HashMap<>();
    all.replaceAll(one ->
        new Candidate(
            one.index, one.user, one.idleNanos, counts.merge(one.user, 1, Integer::sum) - 1));
    all.sort(Comparator.comparingInt(Candidate::rank));
    while (bytes > target && !all.isEmpty()) {
      remove(all.removeLast().index);
    }
  }

  private void remove(long index) {
    Token token = issued.remove(index);
    if (token != null) {
      bytes -= token.bytes();
    }
  }

  @Override
  public synchronized void clear() {
    issued.clear();
    bytes = 0;
  }

  /** Returns the memory used by the tokens. */
  synchronized long bytes() {
    return bytes;
  }

  @Override
  public CompletableFuture<Identity> identify(Caller caller, String text, AccessDirectory users) {
    long index = issuedAt(text);
    Token token = index == 0 ? null : issued.get(index);
    if (token == null || !hasLetters(token, text)) {
      return new TokenRefusal(Why.UNKNOWN).asFuture();
    }
    long now = time.nanos();
    if (isExpired(token, now)) {
      return new TokenRefusal(Why.EXPIRED, token.user).asFuture();
    }
    UserRecord user = users.findUser(token.user);
    if (token.roles != null && user == null) {
      // This token was issued through a login plugin, so using it does not extend its lifetime.
      // Otherwise a client could keep the token alive indefinitely after its external account has
      // been deleted.
      return CompletableFuture.completedFuture(
          new Identity(token.user, users.revision(), token.roles));
    }
    if (user == null || token.roles != null || !user.password().equals(token.password)) {
      return new TokenRefusal(Why.REVOKED, token.user).asFuture();
    }
    if (isRenewedByUse) {
      token.usedNanos = now;
    }
    return CompletableFuture.completedFuture(new Identity(token.user, users.revision()));
  }

  /**
   * Checks the token's random letters against {@code text}. The comparison takes constant time, so
   * timing does not reveal how many letters match.
   */
  private static boolean hasLetters(Token token, String text) {
    byte[] letters = token.letters;
    if (letters != null) {
      int difference = 0;
      for (int i = 0; i < LETTERS; i++) {
        difference |= letters[i] ^ text.charAt(i);
      }
      return difference == 0;
    }
    String secret = text.substring(0, LETTERS);
    if (!token.has(fingerprint(secret))) {
      return false;
    }
    token.letters = secret.getBytes(StandardCharsets.US_ASCII);
    return true;
  }

  private boolean isExpired(Token token, long now) {
    return now - token.usedNanos > ttlNanos;
  }

  @Override
  public long issuedAt(String token) {
    int first = LETTERS + 1;
    if (token.length() <= first || token.indexOf('.') != LETTERS || token.charAt(first) <= '0') {
      return 0; // This also rejects a sign or a leading zero.
    }
    try {
      return Long.parseLong(token, first, token.length(), 10);
    } catch (NumberFormatException e) {
      return 0;
    }
  }

  private static String fingerprint(String secret) {
    return HexFormat.of().formatHex(Arrays.copyOf(sha256(secret), FINGERPRINT_BYTES));
  }

  private static byte[] sha256(String text) {
    return Digests.sha256(text.getBytes(StandardCharsets.UTF_8));
  }
}
