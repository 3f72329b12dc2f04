// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.snapshot;

import static io.cairn.spi.environment.EventLog.field;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.cairn.internal.InvariantViolation;
import io.cairn.internal.Scale;
import io.cairn.kernel.apply.ReceivedState;
import io.cairn.kernel.apply.ReplicatedState;
import io.cairn.kernel.apply.Snapshots;
import io.cairn.kernel.directory.EngineHome;
import io.cairn.kernel.index.KeyIndex;
import io.cairn.kernel.state.StatePublisher;
import io.cairn.kernel.state.StateStore;
import io.cairn.kernel.state.StoreRetirement;
import io.cairn.spi.consensus.SnapshotSink;
import io.cairn.spi.consensus.SnapshotSource;
import io.cairn.spi.environment.ActsAs;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.store.Bytes;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends snapshots of this member's state, and receives other members' snapshots into the {@link
 * NextEngine}.
 */
@OnLane("snapshot")
public final class EngineSnapshots implements Snapshots, Destination, AutoCloseable {
  private final long cluster;
  private final long self;
  private final StatePublisher statePublisher;
  private final EngineHome home;
  private final StoreRetirement retirement;
  private final EventLog log;
  private final Consumer<StorageException.Damaged> whenDamaged;

  private final NextEngine next;

  // Whether this member's data is known to be damaged. The lane that finds the damage sets this
  // flag once, and the lanes that send snapshots read it.
  private volatile boolean isDistrusted;

  // The transfers to other members that are in progress.
  @GuardedBy("this")
  private final Set<OutgoingSnapshot> sending = new LinkedHashSet<>();

  // The latest transfer to this member. The snapshot lane writes it, and close reads it.
  private volatile @Nullable IncomingSnapshot receiving;

  /**
   * Manages the transfers of member {@code self}.
   *
   * @param committed the highest index that this member knows to be committed
   * @param background removes the leftover data of incoming transfers that will not be resumed
   * @param whenDamaged receives any damage that is found in this member's state while a snapshot is
   *     sent
   */
  public EngineSnapshots(
      long cluster,
      long self,
      StatePublisher statePublisher,
      EngineHome home,
      StoreRetirement retirement,
      LongSupplier committed,
      Lane background,
      EventLog log,
      Consumer<StorageException.Damaged> whenDamaged) {
    this.cluster = cluster;
    this.self = self;
    this.statePublisher = statePublisher;
    this.home = home;
    this.retirement = retirement;
    this.log = log;
    this.whenDamaged = whenDamaged;
    this.next = new NextEngine(home, cluster, committed, background, log);
    statePublisher.listen((before, after) -> next.published(after));
  }

  /**
   * Looks for snapshot data that the member received before it restarted. Call this method after
   * consensus has recovered its log.
   */
  @OnLane("any")
  public void start() {
    next.start();
  }

  @Override
  @OnLane("any")
  public SnapshotSource send(Bytes resumeFrom) {
    return send(resumeFrom, Scale.bytes(OutgoingSnapshot.PART_BYTES));
  }

  /**
   * Starts sending a snapshot in parts of {@code partBytes} bytes, so that tests can use small
   * parts.
   */
  @OnLane("any")
  SnapshotSource send(Bytes resumeFrom, int partBytes) {
    if (isDistrusted) {
      throw new IllegalStateException("the storage engine of this member has to be rebuilt");
    }
    OutgoingSnapshot source =
        new OutgoingSnapshot(
            statePublisher.state().store(),
            cluster,
            self,
            partBytes,
            ResumePoint.decode(resumeFrom),
            whenDamaged,
            this::sent);
    synchronized (this) {
      sending.add(source);
    }
    return source;
  }

  @Override
  public SnapshotSink receive(ReplicatedState machine) {
    NextEngine.Opened opened = next.begin();
    IncomingSnapshot sink =
        new IncomingSnapshot(
            this, received -> install(machine, received), opened.engine(), opened.progress());
    receiving = sink;
    return sink;
  }

  /** Marks this member's data as damaged, so that the member sends no more snapshots. */
  @OnLane("any")
  public void distrust() {
    isDistrusted = true;
  }

  /** Whether a snapshot is being received. */
  @OnLane("any")
  public boolean isReceiving() {
    return next.isBusy();
  }

  /** Closes all transfers; the lanes must have stopped. */
  @Override
  @ActsAs("any")
  public void close() {
    List<OutgoingSnapshot> open;
    synchronized (this) {
      open = List.copyOf(sending);
    }
    open.forEach(OutgoingSnapshot::close);
    IncomingSnapshot sink = receiving;
    if (sink != null) {
      sink.release();
    }
    next.close();
  }

  @Override
  public EngineHome home() {
    return home;
  }

  @Override
  public KeyIndex newIndex() {
    return new KeyIndex(statePublisher.state().store().index().limitBytes());
  }

  @Override
  public long cluster() {
    return cluster;
  }

  @Override
  public StorageEngine openAnew(StorageEngine engine) {
    return next.openAnew(engine);
  }

  @Override
  public void abandon(StorageEngine engine, NextEngine.Remains remains) {
    next.leave(engine, remains);
    next.published(statePublisher.state());
  }

  /** Replaces the member's state by a complete snapshot. */
  @OnLane("apply")
  private void install(ReplicatedState machine, ReceivedState received) {
    log.info(
        "applying snapshot",
        field("current-applied-index", statePublisher.state().appliedIndex()),
        field("incoming-leader-snapshot-index", received.point().appliedIndex()),
        field("incoming-leader-snapshot-term", received.point().appliedTerm()));
    // Check before anything changes on disk.
    InvariantViolation.check(
        received.point().appliedIndex() > statePublisher.state().appliedIndex(),
        "an installed snapshot is newer than the applied state");
    Runnable removal;
    try {
      removal = home.switchToNext();
    } catch (RuntimeException | Error failure) {
      received.store().close();
      throw failure;
    }
    StateStore former = machine.install(received);
    retirement.closeWhenUnused(former, () -> remove(removal));
    next.installed();
    log.info(
        "applied snapshot",
        field("current-applied-index", received.point().appliedIndex()),
        field("current-rev", received.point().revision()));
  }

  private void remove(Runnable removal) {
    try {
      removal.run();
    } catch (StorageException e) {
      // The leftover engine only wastes space, and the removal is retried at the next startup.
      log.warn("failed to remove a replaced engine", field("error", e.toString()));
    }
  }

  @OnLane("any")
  private synchronized void sent(OutgoingSnapshot source) {
    sending.remove(source);
  }
}
