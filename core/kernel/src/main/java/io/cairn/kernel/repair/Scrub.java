// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.repair;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.internal.Scale;
import io.cairn.kernel.records.RevisionKey;
import io.cairn.kernel.request.ServiceContext;
import io.cairn.kernel.state.FlushedEngine;
import io.cairn.kernel.state.Tables;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.metrics.MetricSource;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;
import java.util.concurrent.atomic.LongAdder;

/**
 * Reads the whole engine in the background, so that damage is found before a client needs the data.
 * It verifies the checksum of every record; the engine also runs its own checks as it reads.
 *
 * <p>A pass reads the engine in slices. Each slice has its own view, so the engine can free space
 * during a pass. The pause after a slice is {@link #PAUSE_FACTOR} times the duration of the slice.
 * The scrub therefore takes at most 2 % of the time of one thread, however slow or busy the machine
 * is.
 */
@OnLane("background")
public final class Scrub implements MetricSource {
  private static final int PAUSE_FACTOR = 49;
  private static final long PAUSE_NANOS_MIN = 1_000_000;
  private static final long SLICE_BYTES = 256 << 10;

  private final ServiceContext context;
  private final FlushedEngine flushed;
  private final long periodNanos;

  private long passBegunNanos;
  private long passRevision;
  private int table;

  /** The last key that was read from the current table, or empty if no key has been read yet. */
  private Bytes last = Bytes.EMPTY;

  private final LongAdder passes = new LongAdder();
  private final LongAdder bytes = new LongAdder();

  /**
   * Creates a scrub that begins a pass every {@code periodNanos}. If a pass takes longer than that,
   * the next pass follows immediately.
   */
  public Scrub(ServiceContext context, FlushedEngine flushed, long periodNanos) {
    this.context = context;
    this.flushed = flushed;
    this.periodNanos = periodNanos;
  }

  /** Schedules the first pass at a random time, so that members do not scrub together. */
  @OnLane("any")
  public void start(Rng rng) {
    context.tasks().after(Long.remainderUnsigned(rng.next(), periodNanos), this::beginPass);
  }

  @Override
  @OnLane("any")
  public void collect(MetricSink sink) {
    sink.counter("cairn_scrub_passes_total", "Passes over the storage engine that found no damage.")
        .add(passes.sum());
    sink.counter("cairn_scrub_bytes_total", "Bytes of the storage engine that the scrub has read.")
        .add(bytes.sum());
  }

  private void beginPass() {
    passBegunNanos = context.time().nanos();
    passRevision = context.statePublisher().state().revision();
    table = 0;
    last = Bytes.EMPTY;
    step();
  }

  private void step() {
    long begun = context.time().nanos();
    boolean more = false;
    try (StorageView view = flushed.engine().view()) {
      readSlice(view);
      more = table < Tables.ALL.size();
      passes.add(more ? 0 : 1);
    } catch (StorageException.Damaged damage) {
      context
          .log()
          .error(
              "the scrub has found damage in the storage engine",
              field("error", damage.toString()));
      flushed.damaged(damage);
    } catch (StorageException failure) {
      context
          .log()
          .error(
              "the scrub cannot read the storage engine; check its disk",
              field("error", failure.toString()));
    }
    long now = context.time().nanos();
    long pause = Math.max(PAUSE_NANOS_MIN, PAUSE_FACTOR * (now - begun));
    if (more) {
      context.tasks().after(pause, this::step);
    } else {
      context.tasks().after(Math.max(pause, periodNanos - (now - passBegunNanos)), this::beginPass);
    }
  }

  private void readSlice(StorageView view) {
    Table current = Tables.ALL.get(table);
    boolean isHistory = current.equals(Tables.REVISIONS);
    // Stop at the revision at which the pass began, so that the pass ends even if clients keep
    // writing.
    Bytes end = isHistory ? RevisionKey.firstOf(passRevision + 1) : Bytes.EMPTY;
    long read = 0;
    try (Cursor rows = view.scan(current, last.isEmpty() ? last : last.successor(), end)) {
      while (read < Scale.bytes(SLICE_BYTES)) {
        if (!rows.next()) {
          table++;
          last = Bytes.EMPTY;
          break;
        }
        Bytes key = rows.key();
        Bytes value = rows.value();
        EngineExamination.verify(current, last, key, value);
        last = key;
        read += key.length() + value.length();
      }
    }
    bytes.add(read);
  }
}
