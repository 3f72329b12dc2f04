// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.log;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.TimeSource;

/**
 * Seals the log once nothing has been written for a while. A seal is a record that marks the whole
 * log as durable. After sealing, a missing tail of the log is recognized as corruption, and not
 * mistaken for a torn write.
 */
@OnLane("raft")
public final class LogSealer {
  private static final long QUIET_NANOS = 100_000_000;

  private final LogWork log;
  private final LogPipeline logPipeline;
  private final TimeSource time;
  private long lastPersistNanos;
  private boolean due = true;

  /**
   * Creates the sealer. It seals the log once even if this process writes nothing, because the
   * previous process may have left unsealed entries at the end of the log.
   */
  public LogSealer(LogWork log, LogPipeline logPipeline, TimeSource time) {
    this.log = log;
    this.logPipeline = logPipeline;
    this.time = time;
    this.lastPersistNanos = time.nanos();
  }

  /** Called when a write is about to begin. */
  public void persisting() {
    lastPersistNanos = time.nanos();
    due = true;
  }

  /**
   * Seals the log if it has been idle for {@link #QUIET_NANOS}. The seal records the commit index.
   */
  public void tick(long commit) {
    if (due && time.nanos() - lastPersistNanos >= QUIET_NANOS) {
      due = false;
      logPipeline.onLog(() -> log.seal(commit));
    }
  }
}
