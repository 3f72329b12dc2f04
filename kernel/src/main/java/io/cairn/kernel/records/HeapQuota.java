// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.records;

import io.cairn.spi.environment.OnLane;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Allocates a bounded number of arrays. An array counts until the collector has freed it, so the
 * bound holds even if slow clients retain slices of arrays that the cache has dropped.
 */
@OnLane("owner")
final class HeapQuota {
  private final int arrayBytes;
  private final long bytesMax;
  private final List<WeakReference<byte[]>> arrays = new ArrayList<>();

  HeapQuota(int arrayBytes, long bytesMax) {
    this.arrayBytes = arrayBytes;
    this.bytesMax = bytesMax;
  }

  /** Returns a new array, or null if the quota is used up. */
  byte @Nullable [] allocate() {
    arrays.removeIf(array -> array.refersTo(null));
    if ((arrays.size() + 1L) * arrayBytes > bytesMax) {
      return null;
    }
    byte[] array = new byte[arrayBytes];
    arrays.add(new WeakReference<>(array));
    return array;
  }
}
