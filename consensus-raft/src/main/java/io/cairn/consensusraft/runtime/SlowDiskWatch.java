// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.runtime;

import io.cairn.consensusraft.core.Effects.RoleKind;
import io.cairn.consensusraft.core.Effects.RoleView;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.TimeSource;

/**
 * Detects a leader whose log stays far behind those of a majority of other members.
 *
 * <p>While its log is behind, every commit needs all of the other members of a quorum, and
 * membership changes wait for its disk. A disk that is becoming slow may also stop altogether. A
 * disk that is as slow as the others is not detected, because a transfer would gain nothing.
 */
@OnLane("raft")
final class SlowDiskWatch {
  /**
   * The disk counts as slow if an entry becomes durable on this member this long after it was
   * committed.
   */
  private static final long LAG_NANOS = 20_000_000;

  /** Ticks are counted instead of time, so that a pause of the process does not count. */
  static final int SLOW_TICKS = 50;

  /**
   * The minimum number of ticks between two transfers. A transfer that fails blocks writes for a
   * while.
   */
  private static final int REST_TICKS = 600;

  /**
   * The index of a committed entry that is not durable here, or 0; and the time when that entry was
   * committed.
   */
  private long awaited;

  private long awaitedSince;
  private long commit;
  private boolean wasSlowInTick;
  private int slowTicks;
  private int restTicks;

  /** Notes the state after a step of the core. */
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

  /** A heartbeat interval has passed. Returns whether leadership should be transferred. */
  boolean tick(long now) {
    if (wasSlowInTick || (awaited != 0 && now - awaitedSince >= LAG_NANOS)) {
      slowTicks++;
    }
    wasSlowInTick = false;
    restTicks = Math.max(0, restTicks - 1);
    if (slowTicks < SLOW_TICKS || restTicks > 0) {
      return false;
    }
    slowTicks = 0;
    restTicks = REST_TICKS;
    return true;
  }
}
