// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.cluster;

import io.cairn.spi.environment.OnLane;
import io.cairn.virtualtime.EventQueue;
import io.cairn.virtualtime.VirtualDisk;
import org.jspecify.annotations.Nullable;

/**
 * A planned power failure of a member. It occurs during the next disk operations, or after a
 * timeout if the disk is idle.
 */
@OnLane("simulation")
final class ImpendingPowerCut {
  /** How long a planned power failure waits for a disk operation. */
  private static final long DELAY_NANOS_MAX = 400_000_000;

  private final EventQueue queue;
  private final String member;
  private final VirtualDisk disk;
  private EventQueue.@Nullable Event atLast;
  private boolean happened;

  ImpendingPowerCut(EventQueue queue, String member, VirtualDisk disk) {
    this.queue = queue;
    this.member = member;
    this.disk = disk;
  }

  /**
   * Cuts the power in the middle of one of the next few disk operations.
   *
   * @param cutOff called inside the disk operation during which the power fails. The simulated
   *     process must not continue afterwards
   * @param clearAway called after the process's call stack has unwound
   * @param otherwise called if there was no disk operation in time
   */
  void within(int operations, Runnable cutOff, Runnable clearAway, Runnable otherwise) {
    disk.cutPowerAfter(
        operations,
        () -> {
          happened = true;
          cutOff.run();
          queue.after(0, member + " is cleaned up", clearAway);
        });
    cancelTimer();
    atLast = queue.after(DELAY_NANOS_MAX, member + " loses power", otherwise);
  }

  /** Cancels the power failure. */
  void callOff() {
    disk.keepPower();
    cancelTimer();
  }

  private void cancelTimer() {
    if (atLast != null) {
      atLast.cancel();
    }
  }

  /** Whether the power has failed since the last call. */
  boolean takeHappened() {
    boolean was = happened;
    happened = false;
    return was;
  }
}
