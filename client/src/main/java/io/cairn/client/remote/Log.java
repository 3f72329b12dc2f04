// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.remote;

import io.cairn.spi.environment.ThreadSafe;
import java.lang.System.Logger.Level;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** A client's log. The application's logger can block, so other threads call it. */
@ThreadSafe
public final class Log {
  private static final int PENDING_MAX = 1024;

  private record Line(Level level, String text) {}

  private final System.Logger logger = System.getLogger("io.cairn.client");
  private final Executor writers;
  private final Queue<Line> records = new ConcurrentLinkedQueue<>();

  // Any thread counts. The one that raises pending from zero starts the writer.
  private final AtomicInteger pending = new AtomicInteger();
  private final AtomicLong omitted = new AtomicLong();

  public Log(Executor writers) {
    this.writers = writers;
  }

  public void warn(String message) {
    add(Level.WARNING, message);
  }

  void info(String message) {
    add(Level.INFO, message);
  }

  public void debug(String message) {
    if (logger.isLoggable(Level.DEBUG)) {
      add(Level.DEBUG, message);
    }
  }

  private void add(Level level, String message) {
    if (pending.get() >= PENDING_MAX) {
      omitted.incrementAndGet();
      return;
    }
    // A member's text must not begin a line of its own.
    records.add(new Line(level, message.replaceAll("\\p{Cntrl}", " ")));
    if (pending.getAndIncrement() == 0) {
      writers.execute(this::write);
    }
  }

  private void write() {
    do {
      Line line = records.remove();
      try {
        logger.log(line.level(), line.text());
        if (records.isEmpty() && omitted.get() > 0) {
          logger.log(
              Level.WARNING,
              omitted.getAndSet(0) + " records were omitted, because the log is too slow");
        }
      } catch (RuntimeException e) {
        Thread.currentThread()
            .getUncaughtExceptionHandler()
            .uncaughtException(Thread.currentThread(), e);
      }
    } while (pending.decrementAndGet() > 0);
  }
}
