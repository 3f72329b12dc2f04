// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac.login;

import io.cairn.authrbac.login.ExpiringCache.Entry;
import io.cairn.authrbac.login.FairQueue.Job;
import io.cairn.internal.LazyLane;
import io.cairn.spi.auth.UserRecord;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import javax.crypto.Mac;
import org.bouncycastle.crypto.generators.OpenBSDBCrypt;
import org.jspecify.annotations.Nullable;

/**
 * Hashes and checks passwords with bcrypt. The work runs on a separate lane, because bcrypt is
 * deliberately slow.
 *
 * <p>Logins with the same name and password share one check while that check is queued. A
 * successful check is cached for a minute. If a thousand clients of one application log in at once,
 * only one check runs.
 */
@ThreadSafe
final class Passwords {
  private static final int SALT_BYTES = 16;
  private static final long VERIFIED_MILLIS = 60_000;

  private final RandomGenerator random;
  private final int cost;
  private final TimeSource time;

  /**
   * The queue of bcrypt jobs. The result of a job is the new hash, or an empty string for a
   * successful check.
   */
  private final FairQueue<String> queue;

  private final TokenVerifier<String> verifier;

  // Generates a unique ID for each hashing job. Two requests with the same ID would share a job,
  // and their hashes would have the same salt. Any thread may increment the counter.
  private final AtomicLong hashes = new AtomicLong();

  // The HMAC that derives cache keys from login credentials, so that the cache holds no passwords.
  // Guarded by this.
  private final Mac fingerprints;

  Passwords(LoginOptions options, Scheduler scheduler, TimeSource time, RandomGenerator secrets) {
    this.random = secrets;
    this.cost = options.bcryptCost();
    this.time = time;
    LoginMemory memory = LoginMemory.of(options);
    this.queue =
        new FairQueue<>(new LazyLane(scheduler, "passwords"), time, memory.passwordQueue());
    this.verifier = new TokenVerifier<>(queue, this::millis, memory.passwordCache());
    byte[] key = new byte[32];
    this.random.nextBytes(key);
    this.fingerprints = Digests.keyedBy(key);
  }

  /**
   * Computes a cheap hash to warm up the JIT compiler before the first client logs in. Without the
   * warm-up, hashing the first password takes ten times as long.
   */
  void prepare() {
    var _ =
        queue.submit(Caller.LOCAL, new Job<>("", "", 0, () -> hashDummy(LoginOptions.COST_MIN)));
  }

  /** Hashes a new password, which may be empty. */
  CompletableFuture<String> hash(Caller caller, String password) {
    String id = Long.toString(hashes.incrementAndGet());
    return queue.submit(caller, new Job<>(id, "", password.length(), () -> hash(password)));
  }

  private String hash(String password) {
    byte[] salt = new byte[SALT_BYTES];
    random.nextBytes(salt);
    return OpenBSDBCrypt.generate("2a", password.getBytes(StandardCharsets.UTF_8), salt, cost);
  }

  /**
   * Completes if {@code password} is the password of {@code user}, and fails with {@link
   * Reason.AuthenticationFailed} otherwise. A failure takes equally long even if the user does not
   * exist or has no password.
   */
  CompletableFuture<?> check(
      Caller caller, String name, @Nullable UserRecord user, String password) {
    String stored = user == null || user.noPassword() ? "" : user.password().toUtf8();
    String id = fingerprint(name, stored, password);
    String known = verifier.find(id);
    return known != null
        ? CompletableFuture.completedFuture(known)
        : verifier.verify(
            caller,
            id,
            0,
            name,
            2L * (name.length() + password.length()),
            () -> verify(stored, password));
  }

  /** Returns the memory used by the cache and the queue. */
  long bytes() {
    return verifier.bytes();
  }

  private Entry<String> verify(String stored, String password) {
    if (!matches(stored, password)) {
      throw new StoreException(new Reason.AuthenticationFailed());
    }
    return new Entry<>("", 0, millis() + VERIFIED_MILLIS);
  }

  private boolean matches(String stored, String password) {
    try {
      return OpenBSDBCrypt.checkPassword(stored, password.getBytes(StandardCharsets.UTF_8));
    } catch (RuntimeException e) {
      // The stored hash is empty, or is a non-bcrypt hash from a backup. The library throws various
      // exception types for such hashes. Compute a dummy hash, so that this failure takes as long
      // as a real check.
      var _ = hashDummy(cost);
      return false;
    }
  }

  private static String hashDummy(int cost) {
    return OpenBSDBCrypt.generate("2a", new byte[0], new byte[SALT_BYTES], cost);
  }

  /** Computes a keyed hash of {@code parts}. A password cannot be recovered from the hash. */
  synchronized String fingerprint(String... parts) {
    for (String part : parts) {
      byte[] bytes = part.getBytes(StandardCharsets.UTF_8);
      fingerprints.update(ByteBuffer.allocate(Integer.BYTES).putInt(bytes.length).array());
      fingerprints.update(bytes);
    }
    return HexFormat.of().formatHex(fingerprints.doFinal());
  }

  private long millis() {
    return time.nanos() / 1_000_000;
  }
}
