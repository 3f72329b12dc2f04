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
 * second: once leases and users take more than half of the client limit, that limit shrinks, down
 * to a quarter of its initial value. The value cache comes last, and shrinks when either of the
 * others needs the memory.
 */
@ThreadSafe
public final class HeapShares {
  /**
   * The client memory limit is divided into this many steps. The size of the replicated state is
   * rounded down to a whole step.
   */
  private static final int STEPS = 64;

  private final ClientMemory clients;
  private final ValueCache cache;
  private final long clientBytesMax;

  // Written by the lane that publishes states, and read by the threads that account for client
  // memory.
  private volatile long stateBytes;

  /**
   * Creates an instance that adjusts the memory limit of {@code clients}. The limit is never raised
   * above its initial value.
   */
  public HeapShares(ClientMemory clients, ValueCache cache) {
    this.clients = clients;
    this.cache = cache;
    this.clientBytesMax = clients.capacity();
    clients.onChange(this::resizeCache);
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
      resizeCache(clients.usedBytes());
    }
  }

  private void resizeCache(long clientBytes) {
    cache.yieldBytes(stateBytes + clientBytes);
  }
}
