// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution;

import java.lang.ref.Reference;

/**
 * Makes the garbage collector do its one-time work before clients and members are served.
 *
 * <p>Objects created at startup live as long as the process, so a full collection moves them to the
 * old generation. Otherwise the first collections would copy them while requests wait.
 *
 * <p>A virtual machine can take 5 ms or more to provide a region of the heap at its first use. So
 * garbage is allocated until the young generation, a region for survivors and one for promoted
 * objects have all been used. The collector would otherwise wait for the last two within a pause.
 */
final class HeapWarmUp {
  /** Set by the launcher: the allocation after which the collector has promoted an object. */
  private static final String MEGABYTES = "io.cairn.distribution.warmUpMegabytes";

  /** Far below half a region, the size at which an array bypasses the young generation. */
  private static final int ARRAY_BYTES = 16 << 10;

  private HeapWarmUp() {}

  static void run() {
    System.gc();
    long arrays = (Long.getLong(MEGABYTES, 0) << 20) / ARRAY_BYTES;
    byte[][] survivor = new byte[1][];
    try {
      for (long i = 0; i < arrays; i++) {
        survivor[0] = new byte[ARRAY_BYTES];
      }
    } finally {
      Reference.reachabilityFence(survivor);
    }
  }
}
