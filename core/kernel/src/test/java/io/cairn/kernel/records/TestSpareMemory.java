// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.records;

import io.cairn.kernel.options.SpareMemory;
import org.jspecify.annotations.Nullable;

/** Grants one request for an array in {@code period}. */
final class TestSpareMemory implements SpareMemory {
  long limitBytes = 1 << 30;
  private final int period;
  private int requests;

  TestSpareMemory(int period) {
    this.period = period;
  }

  @Override
  public long limitBytes(long borrowedBytes) {
    return limitBytes;
  }

  @Override
  public byte @Nullable [] tryAllocate(int bytes) {
    return requests++ % period == 0 ? new byte[bytes] : null;
  }
}
