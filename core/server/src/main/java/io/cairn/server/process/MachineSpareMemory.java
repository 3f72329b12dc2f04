// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.process;

import io.cairn.environment.SystemMemory;
import io.cairn.kernel.options.SpareMemory;
import io.cairn.spi.environment.ThreadSafe;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lends what the machine can spare, and an eighth of the heap. An array counts until the collector
 * has freed it, so that bound holds even if slow clients retain arrays that the cache has dropped.
 */
@ThreadSafe
public final class MachineSpareMemory implements SpareMemory {
  private record Loan(WeakReference<byte[]> array, int bytes) {}

  private final long heapBytesMax;

  // Guarded by this.
  private final List<Loan> loans = new ArrayList<>();

  public MachineSpareMemory(long largestHeapBytes) {
    this.heapBytesMax = largestHeapBytes / 8;
  }

  @Override
  public long limitBytes(long borrowedBytes) {
    return MemoryPlan.spareBytes(SystemMemory.read(), borrowedBytes);
  }

  @Override
  public synchronized byte @Nullable [] tryAllocate(int bytes) {
    loans.removeIf(loan -> loan.array().refersTo(null));
    if (loans.stream().mapToLong(Loan::bytes).sum() + bytes > heapBytesMax) {
      return null;
    }
    byte[] array = new byte[bytes];
    loans.add(new Loan(new WeakReference<>(array), bytes));
    return array;
  }
}
