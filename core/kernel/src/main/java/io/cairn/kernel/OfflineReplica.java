// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel;

import io.cairn.internal.Probe;
import io.cairn.kernel.apply.Compactor;
import io.cairn.kernel.apply.KeySpace;
import io.cairn.kernel.apply.Recovery;
import io.cairn.kernel.apply.ReplicatedState;
import io.cairn.kernel.apply.Snapshots;
import io.cairn.kernel.cluster.AlarmRegistry;
import io.cairn.kernel.cluster.MemberRegistry;
import io.cairn.kernel.index.KeyIndex;
import io.cairn.kernel.lease.LeaseRegistry;
import io.cairn.kernel.metrics.ApplyMetrics;
import io.cairn.kernel.options.KernelOptions;
import io.cairn.kernel.options.SpareMemory;
import io.cairn.kernel.records.RecentLog;
import io.cairn.kernel.records.RecordCache;
import io.cairn.kernel.request.MemberStatus;
import io.cairn.kernel.state.ChangeJournal;
import io.cairn.kernel.state.EngineFlusher;
import io.cairn.kernel.state.RevisionPins;
import io.cairn.kernel.state.State;
import io.cairn.kernel.state.StatePublisher;
import io.cairn.kernel.state.StateStore;
import io.cairn.kernel.state.StoredNumbers;
import io.cairn.kernel.state.StoredRecords;
import io.cairn.kernel.state.Throttling;
import io.cairn.spi.auth.AccessControl;
import io.cairn.spi.consensus.AppliedPoint;
import io.cairn.spi.consensus.SnapshotSink;
import io.cairn.spi.consensus.SnapshotSource;
import io.cairn.spi.consensus.StateMachine;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.store.Bytes;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of a member that is not running, with which a tool applies the member's log to
 * a copy of its engine. Everything happens on the caller's thread. Compacted records are not freed.
 */
@OnLane("caller")
public final class OfflineReplica implements AutoCloseable {
  /** Runs nothing. Without its lane, the flusher commits when too much is unflushed. */
  public static final Scheduler NO_LANES = new NoLanes();

  private static final long RECORD_BYTES = 8 << 20;

  private final StorageEngine engine;
  private final TimeSource time;
  private final EventLog log;
  private final KeyIndex index = KeyIndex.frugal();
  private final RecordCache cache;
  private @Nullable EngineFlusher flusher;

  /** Reads nothing yet. The caller keeps the ownership of {@code engine}. */
  public OfflineReplica(StorageEngine engine, TimeSource time, EventLog log) {
    this.engine = engine;
    this.time = time;
    this.log = log;
    this.cache = new RecordCache(RECORD_BYTES, SpareMemory.NONE, NO_LANES, new NoLanes(), time);
  }

  /** Returns the position of an engine in the log. */
  public static AppliedPoint appliedPoint(StorageView view) {
    StoredNumbers stored = StoredNumbers.of(view);
    return new AppliedPoint(
        stored.appliedIndex(), stored.appliedTerm(), MemberRegistry.read(view).configuration());
  }

  /** Recovers the state of the engine, as a start does. Call this method at most once. */
  public StateMachine recover(AccessControl access) {
    var registries =
        new ReplicatedState.Registries(
            new LeaseRegistry(), new MemberRegistry(), new AlarmRegistry(), access);
    Recovery.Recovered found = new Recovery(engine, index, registries, List.of()).run((_, _) -> {});
    RecentLog recent = new RecentLog(found.revision(), RECORD_BYTES);
    var states =
        new StatePublisher(
            new State(
                found.revision(),
                found.appliedIndex(),
                found.appliedTerm(),
                found.compactRevision(),
                found.index(),
                recent.published(),
                new StateStore(engine, index)));
    Consumer<StorageException.Damaged> fail =
        damage -> {
          throw damage;
        };
    var flush =
        new EngineFlusher(
            states,
            recent,
            cache,
            NO_LANES,
            new KernelOptions.Flush(10_000, RECORD_BYTES, 0, RECORD_BYTES, Long.MAX_VALUE),
            new Throttling(time, log),
            fail);
    flusher = flush;
    var pins = new RevisionPins(states, time, 0);
    return new ReplicatedState(
        recent,
        new KeySpace(
            index.writer(),
            recent,
            flush,
            new StoredRecords(states, cache, fail),
            registries.leases(),
            found.revision(),
            found.compactRevision()),
        registries,
        new MemberStatus(KernelOptions.defaults(0, 0), false),
        states,
        flush,
        new Compactor(NO_LANES, flush, pins, time, log, found.compacted()),
        pins,
        Probe.NONE,
        new NoSnapshots(),
        new ApplyMetrics(time, log, Long.MAX_VALUE),
        _ -> {},
        new ChangeJournal(time, found.appliedIndex()));
  }

  /** Writes all applied entries to the engine. */
  public void flush() {
    if (flusher != null) {
      flusher.makeDurable();
    }
  }

  @Override
  public void close() {
    cache.close();
    index.close();
  }

  private static final class NoLanes implements Scheduler, Lane {
    @Override
    public Lane lane(String name) {
      return this;
    }

    @Override
    public Cancellable after(long delayNanos, Lane lane, Runnable task) {
      return () -> {};
    }

    @Override
    public String name() {
      return "none";
    }

    @Override
    public void execute(Runnable task) {}
  }

  private static final class NoSnapshots implements Snapshots {
    @Override
    public SnapshotSource send(Bytes resumeFrom) {
      throw new IllegalStateException("a stopped member sends no snapshot");
    }

    @Override
    public SnapshotSink receive(ReplicatedState machine) {
      throw new IllegalStateException("a stopped member receives no snapshot");
    }
  }
}
