// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.admission;

import io.cairn.kernel.records.ValueCache;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.memory.ClientMemory;

/**
 * Divides a heap budget among three consumers by priority. Their individual limits add up to more
 * than the budget.
 *
 * <p>Leases and users come first, because they are replicated and cannot be evicted. Clients come
 * second. Suppose that their memory limit is initially L. Once leases and users take more than L/2,
 * the limit shrinks by the excess, down to a minimum of L/4. The value cache comes last, and
 * shrinks when either of the others needs the memory.
 */
@ThreadSafe
public final class HeapShares {
  /**
   * The memory used by leases and users is rounded down to a multiple of {@code clientBytesMax /
   * STEPS}, so that the limits are not adjusted on every small change.
   */
  private static final int STEPS = 64;

  private final ClientMemory clients;
  private final ValueCache cache;
  private final long clientBytesMax;

  // Written by the lane that publishes states, and read by the threads that account for client
  // memory.
  private volatile long stateBytes;

  // Written by the listener of `clients`, which runs on one thread at a time.
  private volatile long clientBytes;

  /**
   * Creates an instance that adjusts the memory limit of {@code clients}. The limit is never raised
   * above its initial value.
   */
  public HeapShares(ClientMemory clients, ValueCache cache) {
    this.clients = clients;
    this.cache = cache;
    this.clientBytesMax = clients.capacity();
    clients.onChange(bytes -> {
      clientBytes = bytes;
      resizeCache();
    });
  }

  /**
   * Records the number of leases and the memory used by users and roles. Only one thread may call
   * this method at a time.
   */
  public void stateChanged(int leases, long accessBytes) {
    long bytes = (long) leases * MemoryAdmission.LEASE_BYTES + accessBytes;
    long rounded = bytes - bytes % (clientBytesMax / STEPS);
    if (rounded != stateBytes) {
      stateBytes = rounded;
      clients.setCapacity(
          Math.clamp(clientBytesMax * 3 / 2 - rounded, clientBytesMax / 4, clientBytesMax));
      resizeCache();
    }
  }

  /** Repeats until the sum is stable, because this thread may overwrite a newer sum of another. */
  private void resizeCache() {
    long yielded;
    do {
      yielded = stateBytes + clientBytes;
      cache.yieldBytes(yielded);
    } while (yielded != stateBytes + clientBytes);
  }
}
