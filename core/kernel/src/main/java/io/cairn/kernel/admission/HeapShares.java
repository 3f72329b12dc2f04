// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.admission;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.memory.ClientMemory;

/**
 * Divides a part of the heap between replicated state and clients.
 *
 * <p>Leases and users come first, because they are replicated and cannot be evicted. Clients come
 * second. Suppose that their memory limit is initially L. Once leases and users take more than L/2,
 * the limit shrinks by the excess, down to a minimum of L/4.
 */
@OnLane("apply")
public final class HeapShares {
  /**
   * The memory used by leases and users is rounded down to a multiple of {@code clientBytesMax /
   * STEPS}, so that the limits are not adjusted on every small change.
   */
  private static final int STEPS = 64;

  private final ClientMemory clients;

  private final long clientBytesMax;

  private long stateBytes;

  /**
   * Creates an instance that adjusts the memory limit of {@code clients}. The limit is never raised
   * above its initial value.
   */
  public HeapShares(ClientMemory clients) {
    this.clients = clients;

    this.clientBytesMax = clients.capacity();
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
    }
  }
}
