// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.process;

import io.cairn.spi.environment.EventLog;
import io.netty.handler.codec.http2.Http2Exception;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Formatter;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.regex.Pattern;

/**
 * Redirects {@code java.util.logging} to the member's own log, so that the process prints a single
 * log. The messages come from libraries, mainly gRPC and Netty.
 *
 * <p>Libraries log every broken connection at length. This handler therefore writes only their
 * warnings, unless the log level is debug. Operators cannot act on a client's HTTP/2 errors, such
 * as disconnecting before a response. These errors are logged at debug level even if gRPC reports
 * them as warnings. <b>Threads.</b> Any thread may use this class.
 */
public final class LibraryLog extends Handler {
  /** These libraries trace their logins and request headers, which include credentials. */
  private static final Pattern TRACES_SECRETS =
      Pattern.compile("org\\.postgresql|software\\.amazon|sun\\.net\\.www");

  private final EventLog log;
  private final Formatter text = new SimpleFormatter();

  private LibraryLog(EventLog log) {
    this.log = log;
  }

  /** Directs the log messages of libraries to {@code log} only. */
  public static void install(EventLog log) {
    Logger root = Logger.getLogger("");
    for (Handler other : root.getHandlers()) {
      root.removeHandler(other);
    }
    root.addHandler(new LibraryLog(log));
    root.setLevel(log.writes(EventLog.Level.DEBUG) ? Level.ALL : Level.WARNING);
  }

  @Override
  public void publish(LogRecord record) {
    if (!isLoggable(record)
        || (levelOf(record.getLevel()) == EventLog.Level.DEBUG
            && TRACES_SECRETS.matcher(String.valueOf(record.getLoggerName())).lookingAt())) {
      return;
    }
    List<EventLog.Field> fields = new ArrayList<>();
    fields.add(EventLog.field("logger", String.valueOf(record.getLoggerName())));
    Throwable thrown = record.getThrown();
    if (thrown != null) {
      fields.add(EventLog.field("error", thrown));
    }
    log.log(
        thrown instanceof Http2Exception ? EventLog.Level.DEBUG : levelOf(record.getLevel()),
        String.valueOf(text.formatMessage(record)),
        fields.toArray(new EventLog.Field[0]));
  }

  private static EventLog.Level levelOf(Level level) {
    int value = level.intValue();
    if (value >= Level.SEVERE.intValue()) {
      return EventLog.Level.ERROR;
    }
    if (value >= Level.WARNING.intValue()) {
      return EventLog.Level.WARN;
    }
    return value >= Level.INFO.intValue() ? EventLog.Level.INFO : EventLog.Level.DEBUG;
  }

  @Override
  public void flush() {
    // There is nothing to flush, because the member's log does not buffer.
  }

  @Override
  public void close() {
    // Leave the member's log open, because this handler does not own it.
  }
}
