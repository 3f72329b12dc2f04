// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.engine;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.OnLane;
import java.util.HashSet;
import java.util.Set;

/** Tracks outages of the journal. It logs each cause once, and delays the retries. */
@OnLane("journal")
final class Outage {
  private static final int PAUSE_TICKS_MAX = 5;

  /**
   * The maximum number of distinct causes to log. One outage can have several causes, because each
   * database host may fail with a different message.
   */
  private static final int CAUSES_MAX = 16;

  private final EventLog log;
  private final String location;
  private final Set<String> logged = new HashSet<>();

  private int failures;
  private int pauseTicks;

  // Whether the journal is available. The journal lane writes this field, and health checks read it
  // on any thread.
  private volatile boolean available;

  Outage(EventLog log, String location) {
    this.log = log;
    this.location = location;
  }

  /**
   * Records a failure. The first retry is immediate, because the usual cause is a broken
   * connection, and reconnecting fixes that.
   */
  void failed(String why) {
    pauseTicks = Math.min(failures, PAUSE_TICKS_MAX);
    failures = pauseTicks + 1;
    available = false;
    if (logged.size() < CAUSES_MAX && logged.add(why)) {
      log.warn(
          "cannot use the database; requests wait, and the member retries",
          field("journal", location),
          field("error", why));
    }
  }

  /**
   * Records the end of an outage. If only a read has succeeded, the log message says so. Writes may
   * then still fail, for example if the database's disk is full.
   */
  void ended(boolean wrote) {
    if (failures > 0) {
      log.info(
          wrote
              ? "the database is available again"
              : "the database is available for reads again, and no write is waiting",
          field("journal", location));
      logged.clear();
    }
    failures = 0;
    available = true;
  }

  void tick() {
    pauseTicks = Math.max(0, pauseTicks - 1);
  }

  boolean isPausing() {
    return pauseTicks > 0;
  }

  @OnLane("any")
  boolean isAvailable() {
    return available;
  }
}
