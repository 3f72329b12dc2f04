// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.maintenance;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.kernel.cluster.AlarmRegistry;
import io.cairn.kernel.command.Command;
import io.cairn.kernel.options.KernelOptions;
import io.cairn.kernel.request.Proposer;
import io.cairn.kernel.request.Quota;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.store.Alarm;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The quota, a bound on the space that the engine uses. Free space within the engine's files is not
 * counted, because later records will reuse that space. Otherwise an engine that never shrinks its
 * files could never get back under the quota by compacting.
 *
 * <p>The engine must not be queried on the request path, so its size is sampled ten times a second.
 * Sampling runs while writes arrive. It also runs while the size is near the quota, because
 * compaction or defragmentation may reduce the size at any time. Between two samples, the estimated
 * size of each admitted write is added to the last sample.
 *
 * <p>The alarm stops writes on all members until an operator clears it. To avoid a false alarm, the
 * quota raises it only if the sample is recent and the engine has not failed.
 */
@ThreadSafe
public final class EngineQuota implements Quota {
  private static final long SAMPLE_NANOS = 100_000_000;

  private final long quotaBytes;
  private final Alarm alarm;
  private final AlarmRegistry alarms;
  private final StorageEngine engine;
  private final Proposer proposer;
  private final Scheduler scheduler;
  private final Lane lane;
  private final EventLog log;
  private final Runnable explain;

  // The estimated bytes of the writes admitted since the last sample. Any thread adds to it, and
  // the lane resets it.
  private final LongAdder admitted = new LongAdder();
  // Whether a sample is scheduled. The thread that sets this flag schedules the sample.
  private final AtomicBoolean sampling = new AtomicBoolean();
  // The engine's size when it was last sampled. Client writes since then are counted in {@code
  // admitted}. The lane sets this field, and any thread may read it.
  private volatile long sampledBytes;

  // Any thread may set this field, and the lane reads it.
  private volatile LongConsumer whenNear = _ -> {};
  // The pending proposal to raise the alarm, if any. This object's lock guards the field.
  private @Nullable CompletableFuture<Void> raising;

  /**
   * Creates the quota and immediately starts sampling the engine's size on {@code lane}.
   *
   * @param explain logs what fills the store
   */
  public EngineQuota(
      KernelOptions options,
      AlarmRegistry alarms,
      StorageEngine engine,
      Proposer proposer,
      Scheduler scheduler,
      Lane lane,
      EventLog log,
      Runnable explain) {
    this.explain = explain;
    this.quotaBytes = options.effectiveQuotaBytes();
    this.alarm = new Alarm(options.memberId(), Alarm.Kind.NOSPACE);
    this.alarms = alarms;
    this.engine = engine;
    this.proposer = proposer;
    this.scheduler = scheduler;
    this.lane = lane;
    this.log = log;
    refresh();
  }

  @Override
  public @Nullable CompletableFuture<Void> exceededBy(long cost) {
    if (cost == 0 || isUnlimited()) {
      return null;
    }
    sampleSoon();
    if (sampledBytes + admitted.sum() + cost < quotaBytes) {
      admitted.add(cost);
      return null;
    }
    return raise();
  }

  /** Samples the engine's size immediately, because the engine may have become smaller. */
  public void refresh() {
    if (!isUnlimited()) {
      lane.execute(this::measure);
    }
  }

  /** Sets the action that follows each sample near the quota, and takes the bytes left. */
  void whenNear(LongConsumer action) {
    whenNear = action;
  }

  private boolean isUnlimited() {
    return quotaBytes == Long.MAX_VALUE;
  }

  private void sampleSoon() {
    if (!sampling.get() && sampling.compareAndSet(false, true)) {
      var _ = scheduler.after(SAMPLE_NANOS, lane, this::sample);
    }
  }

  private void sample() {
    sampling.set(false);
    measure();
  }

  private void measure() {
    boolean busy = admitted.sumThenReset() > 0;
    try {
      sampledBytes = engine.size().inUseBytes();
    } catch (StorageException.Refused failedOrClosed) {
      // The engine has failed, so this member is about to stop. The store's size is unknown; use 0
      // so that no false alarm is raised.
      sampledBytes = 0;
    }
    boolean isNear = sampledBytes > quotaBytes / 10 * 9;
    if (busy || isNear) {
      sampleSoon();
    }
    if (isNear) {
      whenNear.accept(quotaBytes - sampledBytes);
    }
  }

  private CompletableFuture<Void> raise() {
    if (alarms.list(alarm.kind()).contains(alarm)) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<Void> mine = new CompletableFuture<>();
    synchronized (this) {
      if (raising != null) {
        return raising;
      }
      raising = mine;
    }
    log.warn(
        "message exceeded backend quota; raising alarm",
        field("quota-size-bytes", quotaBytes),
        field("current-db-size-bytes", sampledBytes));
    explain.run();
    var _ =
        proposer
            .propose(new Command.AlarmCommand(Alarm.Action.ACTIVATE, alarm))
            .whenComplete((raised, failure) -> raised(mine));
    return mine;
  }

  /**
   * Releases the writes that are waiting for the alarm to be raised. This method is called even if
   * the alarm could not be raised, because the writes are refused either way.
   */
  private void raised(CompletableFuture<Void> mine) {
    synchronized (this) {
      raising = null;
    }
    mine.complete(null);
  }
}
