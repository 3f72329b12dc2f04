// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.spi.environment.EventLog;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Logs the progress. The lag is the time from reading the source's revision until the target has
 * reached it.
 */
record LagReport(Side source, Position position, LeaseRenewer renewer, EventLog log) {
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  void step() throws InterruptedException {
    long sample = source.revision();
    long sampledNanos = System.nanoTime();
    boolean isReached;
    do {
      isReached = position.await(sample, INTERVAL);
      long lagMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - sampledNanos);
      long replayed = position.revision();
      log.info(
          isReached ? "following" : "catching up",
          field("revision", replayed),
          field("behind", source.revision() - replayed),
          field("lag-ms", lagMillis),
          field("shortest-ttl-s", renewer.shortestTtlSeconds()));
    } while (!isReached);
    Thread.sleep(INTERVAL.minusNanos(System.nanoTime() - sampledNanos));
  }
}
