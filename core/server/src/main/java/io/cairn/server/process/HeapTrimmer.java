// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.process;

import java.util.concurrent.locks.LockSupport;

/**
 * Returns the heap that a burst has left behind. G1 enlarges a small heap when collections are
 * frequent, but shrinks it only after a marking, which a mostly empty heap never needs.
 */
public final class HeapTrimmer {
  private static final long PAUSE_NANOS_MIN = 30_000_000_000L;

  /** Marking a heap that is really in use takes at most a hundredth of the time. */
  private static final int PAUSE_FACTOR = 100;

  private HeapTrimmer() {}

  /** Starts a thread if the launcher has made explicit collections concurrent. */
  public static void start() {
    if (Boolean.getBoolean("cairn.heap.trim")) {
      long initialBytes = Runtime.getRuntime().totalMemory();
      Thread.ofPlatform().name("cairn-heap").daemon().start(() -> trim(initialBytes));
    }
  }

  private static void trim(long initialBytes) {
    while (true) {
      long began = System.nanoTime();
      if (Runtime.getRuntime().totalMemory() > initialBytes) {
        System.gc();
      }
      LockSupport.parkNanos(Math.max(PAUSE_NANOS_MIN, PAUSE_FACTOR * (System.nanoTime() - began)));
    }
  }
}
