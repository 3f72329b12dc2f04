// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.snapshot;

import io.cairn.kernel.apply.ReceivedState;
import io.cairn.kernel.directory.EngineHome;
import io.cairn.kernel.index.KeyIndex;
import io.cairn.spi.consensus.SnapshotSink;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.storage.StorageEngine;

/**
 * Receives a snapshot to replace an engine that is not open. Installing the snapshot changes only
 * the data directory. The member uses the new engine at its next start.
 */
@OnLane("snapshot")
public final class ReplacementEngine implements Destination, AutoCloseable {
  private final EngineHome home;
  private final long cluster;
  private final long indexBytes;
  private final NextEngine next;

  /**
   * Creates a receiver that stores the snapshot in a new engine in {@code home}.
   *
   * @param indexBytes the memory limit of the key index, which is built to verify the snapshot
   */
  public ReplacementEngine(
      EngineHome home, long cluster, long indexBytes, Lane lane, EventLog log) {
    this.home = home;
    this.cluster = cluster;
    this.indexBytes = indexBytes;
    // The commit index does not matter here, so pass 0. NextEngine uses it only to decide whether
    // to remove a leftover engine after a state is published, and this class never publishes a
    // state.
    this.next = new NextEngine(home, cluster, () -> 0, lane, log);
  }

  /** Begins or resumes a transfer. */
  public SnapshotSink receive() {
    NextEngine.Opened opened = next.begin();
    return new IncomingSnapshot(this, this::install, opened.engine(), opened.progress());
  }

  /** Whether a transfer is in progress. */
  @OnLane("any")
  public boolean isReceiving() {
    return next.isBusy();
  }

  private void install(ReceivedState received) {
    received.store().close();
    var _ = home.switchToNext(); // The next startup moves the former engine aside.
  }

  @Override
  public EngineHome home() {
    return home;
  }

  @Override
  public long cluster() {
    return cluster;
  }

  @Override
  public KeyIndex newIndex() {
    return new KeyIndex(indexBytes);
  }

  @Override
  public StorageEngine openAnew(StorageEngine engine) {
    return next.openAnew(engine);
  }

  @Override
  public void abandon(StorageEngine engine, NextEngine.Remains remains) {
    next.leave(engine, remains);
  }

  /**
   * Closes any engine left open by an interrupted transfer. Call this method after consensus has
   * stopped.
   */
  @Override
  public void close() {
    next.close();
  }
}
