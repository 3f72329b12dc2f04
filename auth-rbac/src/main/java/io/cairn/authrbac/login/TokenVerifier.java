// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac.login;

import io.cairn.authrbac.login.ExpiringCache.Entry;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Caller;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Verifies credentials in a {@link FairQueue}, and caches the valid ones until they expire.
 *
 * <p>A token may be many kilobytes long, so the main cache is keyed by the token's SHA-256 hash. A
 * second cache, with a quarter of the memory, holds recently used tokens unhashed. A busy client's
 * token therefore need not be hashed on every request.
 */
@ThreadSafe
final class TokenVerifier<V> {
  private final FairQueue<V> queue;
  private final ExpiringCache<V> byDigest;
  private final ExpiringCache<V> recent;

  TokenVerifier(FairQueue<V> queue, LongSupplier clockMillis, long cacheBytes) {
    this.queue = queue;
    this.byDigest = new ExpiringCache<>(clockMillis, cacheBytes - cacheBytes / 4);
    this.recent = new ExpiringCache<>(clockMillis, cacheBytes / 4);
  }

  /** The result of an earlier verification of {@code credential}, if it is still cached. */
  @Nullable V find(String credential) {
    Entry<V> entry = recent.find(credential);
    if (entry == null) {
      entry = byDigest.find(digest(credential));
      if (entry == null) {
        return null;
      }
      recent.put(credential, entry);
    }
    return entry.value();
  }

  /**
   * Verifies a credential on the lane, and caches the result.
   *
   * @param version the version of the keys that verify the credential, or 0
   * @param user the name that the client claims, or an empty string
   * @param bytes the memory used by the waiting request, not counting {@code credential}
   * @param verification throws an exception if the credential is not valid
   */
  CompletableFuture<V> verify(
      Caller caller,
      String credential,
      long version,
      String user,
      long bytes,
      Supplier<Entry<V>> verification) {
    return queue.submit(
        caller,
        new FairQueue.Job<>(
            credential, version, user, bytes, () -> put(credential, verification.get())));
  }

  /**
   * Caches {@code entry} and returns its value. Any earlier entry for the credential is replaced.
   */
  V put(String credential, Entry<V> entry) {
    byDigest.put(digest(credential), entry);
    recent.put(credential, entry);
    return entry.value();
  }

  /** Returns the memory used by the cache and the queue. */
  long bytes() {
    return queue.bytes() + byDigest.bytes() + recent.bytes();
  }

  private static String digest(String credential) {
    byte[] digest = Digests.sha256(credential.getBytes(StandardCharsets.UTF_8));
    return new String(digest, StandardCharsets.ISO_8859_1);
  }
}
