// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.inspection;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.internal.Callbacks;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Footprint;
import io.cairn.spi.store.KeyRange;

/** Names what fills a store, and the remedy that fits. */
public final class QuotaAdvice {
  private static final Footprint.Request ALL = new Footprint.Request(KeyRange.ALL, 1, '/', 8, 8);

  private QuotaAdvice() {}

  /** Logs why the store has reached its quota. */
  public static void log(IndexScans scans, EventLog log) {
    var scan = scans.run(Caller.Call.ENDLESS, view -> FootprintReader.read(view.keys(), ALL));
    Callbacks.whenDone(
        scan,
        log,
        (found, failure) -> {
          if (failure == null) {
            log(found, log);
          }
        });
  }

  private static void log(Footprint found, EventLog log) {
    Footprint.Entry total = found.total();
    // The deepest entry that still holds most of the largest one says the most.
    Footprint.Entry cause =
        found.largest().stream()
            .reduce((outer, inner) ->
                inner.name().startsWith(outer.name())
                        && 2 * inner.bytes() > found.largest().getFirst().bytes()
                    ? inner
                    : outer)
            .orElse(total);
    log.warn(
        total.historyBytes() > total.liveBytes()
            ? "history fills the store; compact it, and set or shorten"
                + " --auto-compaction-retention. Clear the alarm if there is one. 'cairnutl du'"
                + " shows the details"
            : "current keys fill the store; delete some and compact, or raise"
                + " --quota-backend-bytes. Clear the alarm if there is one. 'cairnutl du' shows"
                + " the details",
        field("live-bytes", total.liveBytes()),
        field("history-bytes", total.historyBytes()),
        field("largest", cause.name().toString()),
        field("largest-bytes", cause.bytes()));
  }
}
