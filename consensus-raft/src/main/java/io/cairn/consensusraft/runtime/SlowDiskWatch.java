// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.runtime;

import io.cairn.consensusraft.core.Effects.RoleKind;
import io.cairn.consensusraft.core.Effects.RoleView;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.TimeSource;

/**
 * Detects a slow disk on the leader. The disk is slow if a majority of the members consistently
 * sync their logs long before the leader does.
 *
 * <p>While its log lags, the leader does not count towards the quorum for a commit. Membership
 * changes must wait for the leader's disk. A disk that is becoming slow may also stop altogether.
 * Nothing is reported if all disks are equally slow, because a leadership transfer would gain
 * nothing.
 */
@OnLane("raft")
final class SlowDiskWatch {
  /**
   * The disk counts as slow if a committed entry takes at least this long to become durable on this
   * member.
   */
  private static final long LAG_NANOS = 20_000_000;

  /**
   * The number of ticks for which the disk must stay slow before leadership is transferred. If
   * elapsed time were used instead, a paused process could be mistaken for a slow disk.
   */
  static final int SLOW_TICKS = 50;

  /**
   * The minimum number of ticks between two leadership transfers. The pause is needed because
   * writes are blocked for a while each time a transfer fails.
   */
  private static final int REST_TICKS = 600;

  /**
   * The index of a committed entry that is not yet durable on this member, or 0. The next field
   * holds the time at which that entry was committed.
   */
  private long awaited;

  private long awaitedSince;
  private long commit;
  private long handedOutAtLastTick;
  private boolean wasSlowInTick;
  private int slowTicks;
  private int restTicks;

  /** Updates the measurement of the disk's lag after a step of the Raft core. */
  void stepped(RoleView role, long durable, TimeSource time) {
    if (role.kind() != RoleKind.LEADER) {
      awaited = 0;
      markFast();
    } else if (awaited != 0 && durable >= awaited) {
      awaited = 0;
      if (time.nanos() - awaitedSince >= LAG_NANOS) {
        wasSlowInTick = true;
      } else {
        markFast();
      }
    } else if (awaited == 0 && role.commit() > durable) {
      awaited = role.commit();
      awaitedSince = time.nanos();
    } else if (awaited == 0 && role.commit() > commit) {
      markFast();
    }
    commit = role.commit();
  }

  private void markFast() {
    wasSlowInTick = false;
    slowTicks = 0;
  }

  /** Called once per heartbeat interval. Returns whether leadership should be transferred. */
  boolean tick(long now, long applied, long handedOut) {
    // A successor has the same long command to apply, and could renew no lease meanwhile.
    boolean isBusy = applied < handedOutAtLastTick;
    handedOutAtLastTick = handedOut;
    if (wasSlowInTick || (awaited != 0 && now - awaitedSince >= LAG_NANOS)) {
      slowTicks++;
    }
    wasSlowInTick = false;
    restTicks = Math.max(0, restTicks - 1);
    if (slowTicks < SLOW_TICKS || restTicks > 0 || isBusy) {
      return false;
    }
    slowTicks = 0;
    restTicks = REST_TICKS;
    return true;
  }
}
