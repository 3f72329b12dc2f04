// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.call;

import io.cairn.apigrpc.memory.ResponseMemoryLimiter;
import io.cairn.spi.environment.OnLane;
import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Cuts off a client that has stopped reading its response, if other calls need the memory.
 *
 * <p>A large response stays in memory until its client has read it. Without this check, a few
 * suspended clients would hold the whole budget of the {@link ResponseMemoryLimiter} as long as
 * their connections exist. A client that makes progress is never cut off, however slow it is. A
 * stalled client is also tolerated while no call is short of memory.
 */
@OnLane("event loop of the connection")
final class StalledClientCheck implements Runnable {
  /** The number of consecutive checks without progress after which a client counts as stalled. */
  private static final int IDLE_CHECKS = 2;

  private final EventExecutor loop;
  private final ResponseMemoryLimiter limiter;
  private final ResponseClient client;
  private final BooleanSupplier isClientsTurn;
  private final Runnable cutOff;
  private long takenSeen;
  private long shortagesSeen;
  private int idleChecks;
  private @Nullable Future<?> next;

  /**
   * Starts checking periodically that {@code client} is still reading its response.
   *
   * @param isClientsTurn whether the client must read before more can be sent
   * @param cutOff ends the call, and frees its memory
   */
  StalledClientCheck(
      EventExecutor loop,
      ResponseMemoryLimiter limiter,
      ResponseClient client,
      BooleanSupplier isClientsTurn,
      Runnable cutOff) {
    this.loop = loop;
    this.limiter = limiter;
    this.client = client;
    this.isClientsTurn = isClientsTurn;
    this.cutOff = cutOff;
    this.takenSeen = client.takenBytes();
    this.shortagesSeen = limiter.shortages();
    schedule();
  }

  private void schedule() {
    long intervalMillis = Math.max(1, limiter.stalledMillis() / IDLE_CHECKS);
    next = loop.schedule(this, intervalMillis, TimeUnit.MILLISECONDS);
  }

  @Override
  public void run() {
    long taken = client.takenBytes();
    long shortages = limiter.shortages();
    boolean isIdle = isClientsTurn.getAsBoolean() && taken == takenSeen;
    boolean othersWait = shortages != shortagesSeen || limiter.isAwaited();
    idleChecks = isIdle ? idleChecks + 1 : 0;
    takenSeen = taken;
    shortagesSeen = shortages;
    if (idleChecks >= IDLE_CHECKS && othersWait) {
      cutOff.run();
    } else {
      schedule();
    }
  }

  /** Stops checking, because the client has read everything or has disconnected. */
  void end() {
    if (next != null) {
      next.cancel(false); // The timer would keep the call in memory.
    }
  }
}
