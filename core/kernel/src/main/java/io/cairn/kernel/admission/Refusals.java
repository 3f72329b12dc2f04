// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.admission;

import io.cairn.kernel.request.ServiceContext;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.metrics.MetricSink;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/** Counts what one limit refuses, and remembers for which prefixes it has done so of late. */
@ThreadSafe
final class Refusals {
  private static final long LOG_NANOS = 60_000_000_000L;

  /** Long enough for a scrape each minute. */
  private static final long REPORT_NANOS = 2 * LOG_NANOS;

  private record Times(long loggedNanos, long refusedNanos) {}

  private final ServiceContext context;

  // Guarded by this. The prefix that was refused last comes last.
  private final SequencedMap<String, Times> recent = new LinkedHashMap<>();
  private long count;

  Refusals(ServiceContext context) {
    this.context = context;
  }

  /** Counts a refusal, and returns whether to log it, which is once a minute for each prefix. */
  synchronized boolean add(String prefix) {
    count++;
    long now = context.time().nanos();
    Times last = recent.get(prefix);
    long logged = last != null && now - last.loggedNanos() < LOG_NANOS ? last.loggedNanos() : now;
    recent.putLast(prefix, new Times(logged, now));
    if (recent.size() > PrefixShares.PREFIXES_MAX + 1) {
      recent.pollFirstEntry();
    }
    return last == null || logged != last.loggedNanos();
  }

  synchronized long count() {
    return count;
  }

  synchronized boolean hasRecent() {
    forgetOld();
    return !recent.isEmpty();
  }

  /** Reports only their number, because metrics need no login. */
  synchronized void reportPrefixes(MetricSink.Values gauge, String limit) {
    forgetOld();
    gauge.add(recent.size(), "limit", limit);
  }

  private void forgetOld() {
    recent.values().removeIf(times -> context.time().nanos() - times.refusedNanos() > REPORT_NANOS);
  }
}
