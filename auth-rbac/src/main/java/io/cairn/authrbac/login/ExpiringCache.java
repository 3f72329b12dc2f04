// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac.login;

import io.cairn.spi.environment.ThreadSafe;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** A cache bounded in bytes. It evicts expired entries first, then the least recently used. */
@ThreadSafe
final class ExpiringCache<V> {
  /**
   * The memory overhead of an entry: the map node, the entry object, and the fixed overhead of the
   * key string.
   */
  private static final int ENTRY_BYTES = 112;

  private static final long SWEEP_MILLIS = 1000;

  /**
   * A value to be cached.
   *
   * @param bytes the memory of the value
   * @param untilMillis when the value expires, according to the cache's clock
   */
  record Entry<V>(V value, int bytes, long untilMillis) {}

  private final LongSupplier clockMillis;
  private final long bytesMax;

  // Guarded by this; the least recently used entry comes first.
  private final Map<String, Entry<V>> entries = new LinkedHashMap<>(16, 0.75f, true);
  private long bytes;
  private long sweptMillis;

  ExpiringCache(LongSupplier clockMillis, long bytesMax) {
    this.clockMillis = clockMillis;
    this.bytesMax = bytesMax;
  }

  /** The entry for {@code key}, unless it has expired. */
  synchronized @Nullable Entry<V> find(String key) {
    Entry<V> entry = entries.get(key);
    return entry != null && clockMillis.getAsLong() < entry.untilMillis ? entry : null;
  }

  /** Adds an entry, unless it is larger than the whole cache. */
  synchronized void put(String key, Entry<V> entry) {
    Entry<V> former = entries.remove(key);
    if (former != null) {
      bytes -= bytesOf(key, former);
    }
    if (bytesOf(key, entry) <= bytesMax) {
      entries.put(key, entry);
      bytes += bytesOf(key, entry);
    }
    long now = clockMillis.getAsLong();
    if (Math.abs(now - sweptMillis) >= SWEEP_MILLIS) {
      sweptMillis = now;
      for (var all = entries.entrySet().iterator(); all.hasNext(); ) {
        Map.Entry<String, Entry<V>> next = all.next();
        if (now >= next.getValue().untilMillis) {
          remove(next, all);
        }
      }
    }
    for (var all = entries.entrySet().iterator(); bytes > bytesMax; ) {
      remove(all.next(), all);
    }
  }

  /** Returns the total memory used by the cached entries. */
  synchronized long bytes() {
    return bytes;
  }

  private void remove(Map.Entry<String, Entry<V>> current, Iterator<?> iterator) {
    bytes -= bytesOf(current.getKey(), current.getValue());
    iterator.remove();
  }

  private static long bytesOf(String key, Entry<?> entry) {
    return (long) ENTRY_BYTES + key.length() + entry.bytes;
  }
}
