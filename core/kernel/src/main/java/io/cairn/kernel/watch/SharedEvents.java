// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.watch;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Bytes;
import java.lang.ref.WeakReference;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Caches large encoded events that include a previous key-value. If several watchers need an event
 * at about the same time, the event is encoded only once. Events without a previous key-value need
 * no cache, because they are slices of the shared recent log.
 *
 * <p>The references are weak: an event is freed when no response needs it any more.
 */
@ThreadSafe
final class SharedEvents {
  /**
   * An event is shared only if its key-value has at least this size. Smaller events are cheaper to
   * encode again.
   */
  static final int KEY_VALUE_BYTES_MIN = 4096;

  private static final int SLOTS = 256;

  private record Encoded(long main, int sub, WeakReference<byte[]> event) {}

  /**
   * Any thread may overwrite any slot. Losing a cached event is harmless, because the event can be
   * encoded again.
   */
  private final AtomicReferenceArray<@Nullable Encoded> entries = new AtomicReferenceArray<>(SLOTS);

  /**
   * Returns the encoded event under the cursor, including the previous key-value; null on a cache
   * miss.
   */
  @Nullable Bytes find(EventCursor cursor) {
    Encoded entry = entries.get(slot(cursor));
    if (entry == null || entry.main != cursor.main() || entry.sub != cursor.sub()) {
      return null;
    }
    byte[] event = entry.event.get();
    return event == null ? null : Bytes.of(event);
  }

  /**
   * Makes {@code event} available to other watchers. The event must not be a slice of a larger
   * array.
   */
  void add(EventCursor cursor, Bytes event) {
    entries.set(
        slot(cursor), new Encoded(cursor.main(), cursor.sub(), new WeakReference<>(event.array())));
  }

  private static int slot(EventCursor cursor) {
    return (int) ((cursor.main() + cursor.sub()) % SLOTS);
  }
}
