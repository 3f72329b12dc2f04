// SPDX-License-Identifier: Apache-2.0
package io.cairn.grpctls;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.ThreadSafe;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Logs refused connections, at most twenty in each ten-second period. Within a period, duplicates
 * with the same address and reason are suppressed.
 */
@ThreadSafe
public final class RejectionLog {
  private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final int LINES_MAX = 20;

  private final String message;
  private final EventLog log;

  // All fields below are guarded by this.
  private final Set<String> logged = new LinkedHashSet<>();
  private long begunNanos = System.nanoTime();
  private int suppressed;

  /** Creates a log for {@code endpoint}, which is {@code client} or {@code peer}. */
  public RejectionLog(String endpoint, EventLog log) {
    this.message = "rejected connection on " + endpoint + " endpoint";
    this.log = log;
  }

  /** Logs that the connection from {@code remote} was closed, subject to the rate limit. */
  public void rejected(SocketAddress remote, String reason) {
    List<EventLog.Field> fields = new ArrayList<>();
    fields.add(field("remote-addr", text(remote)));
    fields.add(field("error", reason));
    if (reason.equals(HandshakeFailure.DISCONNECTED)) {
      log.log(EventLog.Level.DEBUG, message, fields.toArray(EventLog.Field[]::new));
      return;
    }
    synchronized (this) {
      long now = System.nanoTime();
      if (now - begunNanos > PERIOD_NANOS) {
        begunNanos = now;
        logged.clear();
      }
      if (logged.size() >= LINES_MAX || !logged.add(host(remote) + reason)) {
        suppressed++;
        return;
      }
      if (suppressed > 0) {
        fields.add(field("others-not-logged", suppressed));
        suppressed = 0;
      }
    }
    log.warn(message, fields.toArray(EventLog.Field[]::new));
  }

  private static String host(SocketAddress remote) {
    return remote instanceof InetSocketAddress inet
        ? inet.getAddress().getHostAddress()
        : String.valueOf(remote);
  }

  private static String text(SocketAddress remote) {
    return remote instanceof InetSocketAddress inet
        ? (host(inet).contains(":") ? "[" + host(inet) + "]" : host(inet)) + ":" + inet.getPort()
        : String.valueOf(remote);
  }
}
