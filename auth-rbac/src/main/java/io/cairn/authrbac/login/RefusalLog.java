// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac.login;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.authrbac.login.TokenRefusal.Why;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.store.Caller;
import java.util.EnumMap;
import java.util.Map;

/** Logs why tokens are refused. Each reason is logged at most once every ten seconds. */
@ThreadSafe
final class RefusalLog {
  private static final long PAUSE_NANOS = 10_000_000_000L;

  private record Line(long nanos, long suppressed) {}

  private final EventLog log;
  private final TimeSource time;

  // Guarded by this.
  private final Map<Why, Line> latest = new EnumMap<>(Why.class);

  RefusalLog(EventLog log, TimeSource time) {
    this.log = log;
    this.time = time;
  }

  void refused(Caller caller, TokenRefusal refusal) {
    long now = time.nanos();
    Line before;
    synchronized (this) {
      before = latest.get(refusal.why());
      if (before != null && now - before.nanos < PAUSE_NANOS) {
        latest.put(refusal.why(), new Line(before.nanos, before.suppressed + 1));
        return;
      }
      latest.put(refusal.why(), new Line(now, 0));
    }
    log.warn(
        "invalid auth token",
        field("reason", refusal.why().text()),
        field("detail", refusal.detail()),
        field("remote", caller.call().remoteAddress()),
        field("suppressed", before == null ? 0 : before.suppressed));
  }
}
