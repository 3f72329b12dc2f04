// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.audit;

import static io.cairn.spi.environment.EventLog.field;

import com.google.gson.stream.JsonWriter;
import io.cairn.kernel.directory.Repair;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.metrics.MetricSource;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes audit records, one per line, on a separate lane.
 *
 * <p>Requests never wait for the log. Records are dropped when the disk is full or cannot keep up.
 * Dropped records are counted, logged, and reported in the next line that is written.
 *
 * <p>The queue is bounded in bytes. Each {@link Priority} may fill the queue only up to its own
 * threshold, so the space above that threshold stays free for more important records.
 */
@ThreadSafe
public final class AuditLog implements MetricSource, AutoCloseable {
  private static final long QUEUE_BYTES_MAX = 8 << 20;

  /**
   * The sustained rate limit for {@link Priority#REFUSED} records, about 200 a second. Without it,
   * an anonymous client could push all other records out of the rotated files within minutes.
   */
  private static final long REFUSED_BYTES_PER_MILLI = 64;

  private static final int WRITE_BYTES = 64 << 10;
  private static final long WARNING_PAUSE_MILLIS = 10_000;

  /** The importance of a record. */
  enum Priority {
    /** A failed call by a client that is not an administrator. */
    REFUSED(2),
    /** A successful call by an ordinary user. */
    USER(5),
    /** An administrator's login, read or write. */
    ADMINISTRATOR(7),
    /** An administrator's call about users, roles, members or maintenance. */
    ADMINISTRATION(8);

    private final int eighths;

    Priority(int eighths) {
      this.eighths = eighths;
    }

    private long markOf(long queueBytesMax) {
      return queueBytesMax / 8 * eighths;
    }
  }

  private final OutputStream output;
  private final Lane lane;
  private final EventLog log;
  private final long queueBytesMax;

  // Guarded by this object's monitor. queuedBytes includes the records that are being written.
  private List<AuditRecord> queue = new ArrayList<>();
  private long queuedBytes;
  private long refusedCreditBytes;
  private long creditedMillis;
  private long written;
  private long lost;
  private long lostSinceLine;
  private long droppedSinceWarning;
  private long warnedMillis = -WARNING_PAUSE_MILLIS;

  // Guarded by the lock of the output stream.
  private boolean torn;

  /** Creates an audit log that writes to {@code output}. Closing the log closes the output. */
  public AuditLog(OutputStream output, Lane lane, EventLog log, long queueBytesMax) {
    this.output = output;
    this.lane = lane;
    this.log = log;
    this.queueBytesMax = Math.min(QUEUE_BYTES_MAX, queueBytesMax);
    this.refusedCreditBytes = Priority.REFUSED.markOf(queueBytesMax);
  }

  /** The member's own log. */
  EventLog events() {
    return log;
  }

  /** Records that a repair of this member has begun or ended. */
  public void add(Repair repair, long wallMillis) {
    List<AuditRecord.Detail> details =
        List.of(
            new AuditRecord.Detail("action", repair.kind().label()),
            new AuditRecord.Detail("begun", Instant.ofEpochMilli(repair.begunMillis()).toString()),
            new AuditRecord.Detail("cause", repair.cause()));
    add(
        new AuditRecord(wallMillis, "", "", "Repair", details, null, repair.state().label()),
        Priority.ADMINISTRATION);
  }

  /** Queues a record, or drops the record if the queue has no space left for its priority. */
  void add(AuditRecord entry, Priority priority) {
    Runnable task = null;
    synchronized (this) {
      if (admit(entry, priority)) {
        queue.add(entry);
        if (queue.size() == 1) {
          task = this::writeQueued;
        }
      } else {
        lose(1);
        droppedSinceWarning++;
        if (Math.abs(entry.wallMillis() - warnedMillis) >= WARNING_PAUSE_MILLIS) {
          warnedMillis = entry.wallMillis();
          task = this::warnOfDropped;
        }
      }
    }
    if (task != null) {
      lane.execute(task);
    }
  }

  private boolean admit(AuditRecord entry, Priority priority) {
    int bytes = entry.bytes();
    long mark = priority.markOf(queueBytesMax);
    if (queuedBytes + bytes > mark) {
      return false;
    }
    if (priority == Priority.REFUSED) {
      long millis = Math.max(0, entry.wallMillis() - creditedMillis);
      creditedMillis = entry.wallMillis();
      refusedCreditBytes = Math.min(mark, refusedCreditBytes + millis * REFUSED_BYTES_PER_MILLI);
      if (refusedCreditBytes < bytes) {
        return false;
      }
      refusedCreditBytes -= bytes;
    }
    queuedBytes += bytes;
    return true;
  }

  private synchronized void lose(long records) {
    lost += records;
    lostSinceLine += records;
  }

  private void warnOfDropped() {
    long dropped;
    synchronized (this) {
      dropped = droppedSinceWarning;
      droppedSinceWarning = 0;
    }
    if (dropped > 0) {
      log.warn(
          "the audit queue is full, so records were dropped (those of refused requests first);"
              + " look for a client that floods the member, or record fewer key prefixes",
          field("dropped", dropped));
    }
  }

  private void writeQueued() {
    synchronized (output) {
      List<AuditRecord> taken;
      synchronized (this) {
        taken = queue;
        queue = new ArrayList<>();
      }
      int done = 0;
      try {
        while (done < taken.size()) {
          done += writeSome(taken.subList(done, taken.size()));
        }
      } catch (IOException e) {
        lose(taken.size() - done);
        log.error(
            "cannot write the audit log; records are lost until it can be written again",
            field("lost", taken.size() - done),
            field("error", e.toString()));
      }
      long bytes = taken.stream().mapToLong(AuditRecord::bytes).sum();
      synchronized (this) {
        written += done;
        queuedBytes -= bytes;
      }
    }
  }

  /**
   * Writes the next batch of {@code records} with one write to the output, and returns the number
   * of records written.
   */
  private int writeSome(List<AuditRecord> records) throws IOException {
    ByteArrayOutputStream lines = new ByteArrayOutputStream();
    Writer text = new OutputStreamWriter(lines, StandardCharsets.UTF_8);
    if (torn) {
      text.write('\n'); // A full disk may have left a partial line.
    }
    long missing = lostSinceLine();
    if (missing > 0) {
      text.write("{\"lost\":" + missing + "}\n");
    }
    int count = 0;
    while (count < records.size() && lines.size() < WRITE_BYTES) {
      JsonWriter json = new JsonWriter(text);
      json.setHtmlSafe(false);
      records.get(count++).write(json);
      json.flush();
      text.write('\n');
    }
    text.flush();
    torn = true;
    lines.writeTo(output);
    output.flush();
    torn = false;
    synchronized (this) {
      lostSinceLine -= missing;
    }
    return count;
  }

  private synchronized long lostSinceLine() {
    return lostSinceLine;
  }

  @Override
  public void collect(MetricSink sink) {
    long writtenNow;
    long lostNow;
    synchronized (this) {
      writtenNow = written;
      lostNow = lost;
    }
    sink.counter("cairn_audit_records_total", "Records written to the audit log.").add(writtenNow);
    sink.counter("cairn_audit_lost_total", "Records that could not be written to the audit log.")
        .add(lostNow);
  }

  /** Writes the queued records and the number of dropped records, and closes the output. */
  @Override
  public void close() throws IOException {
    writeQueued();
    warnOfDropped();
    synchronized (output) {
      try (output) {
        if (lostSinceLine() > 0 && !torn) {
          var _ = writeSome(List.of());
        }
      }
    }
  }
}
