// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.spi.environment.EventLog;
import java.time.Duration;

/**
 * Logs the progress. The lag is the time from reading the source's revision until the target has
 * reached it.
 */
record LagReport(Host host, Side source, Position position, LeaseRenewer renewer, EventLog log) {
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  void step() throws InterruptedException {
    long sample = source.revision();
    long sampledNanos = host.nanos();
    boolean isReached;
    do {
      isReached = position.await(sample, INTERVAL);
      long lagMillis = host.since(sampledNanos).toMillis();
      long replayed = position.revision();
      long ttl = renewer.shortestTtlSeconds();
      log.info(
          isReached ? "following" : "catching up",
          field("revision", replayed),
          field("behind", source.revision() - replayed),
          field("lag-ms", lagMillis),
          ttl == 0 ? field("leases", 0) : field("shortest-ttl-s", ttl));
    } while (!isReached);
    host.sleep(INTERVAL.minus(host.since(sampledNanos)));
  }
}
