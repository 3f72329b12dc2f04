// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.snapshot;

import io.cairn.internal.Scale;
import io.cairn.kernel.apply.ReceivedState;
import io.cairn.kernel.apply.Recovery;
import io.cairn.kernel.apply.ReplicatedState;
import io.cairn.kernel.cluster.AlarmRegistry;
import io.cairn.kernel.cluster.MemberRegistry;
import io.cairn.kernel.index.KeyIndex;
import io.cairn.kernel.lease.LeaseRegistry;
import io.cairn.kernel.state.StateStore;
import io.cairn.spi.auth.AccessControl;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.store.Bytes;
import java.util.List;

/**
 * Loads the index, leases and members from an engine while a snapshot is still being written to
 * that engine. Loading everything after the transfer would take seconds of CPU time.
 *
 * <p>The loader reads back everything that was stored, and verifies it against the sender's count
 * and hash.
 */
@OnLane("snapshot")
final class SnapshotLoader implements AutoCloseable {
  /**
   * The number of bytes to read back from the engine after each snapshot part arrives. This is more
   * than one part, so that the loader can catch up with the transfer.
   */
  private static final long READ_BYTES = 1 << 20;

  private final StorageEngine engine;
  private final KeyIndex index;
  private final ContentCheck check = new ContentCheck();

  // Access control is not loaded here. The member's existing AccessControl object reloads its table
  // when the snapshot is installed.
  private final ReplicatedState.Registries registries =
      new ReplicatedState.Registries(
          new LeaseRegistry(), new MemberRegistry(), new AlarmRegistry(), AccessControl.open());

  private final Recovery recovery;

  SnapshotLoader(StorageEngine engine, KeyIndex index) {
    this.index = index;
    this.engine = engine;
    this.recovery = new Recovery(engine, index, registries, List.of());
  }

  /**
   * Reads the next batch of records, stopping before the key {@code until}. All records below that
   * key must already have been received.
   */
  void readAhead(Bytes until) {
    recovery.readAhead(until, Scale.bytes(READ_BYTES), check::add);
  }

  /**
   * Reads the remaining records. On success the returned state owns the index. After a failure the
   * caller must close this loader.
   *
   * @throws StorageException if the engine fails, or a record is damaged
   * @throws IllegalStateException if the engine's content does not match the sender's count and
   *     hash
   */
  ReceivedState complete(PartFormat.End sent) {
    Recovery.Recovered point = recovery.run(check::add);
    if (check.count() != sent.count() || check.hash() != sent.hash()) {
      throw new IllegalStateException(
          ("the received snapshot has %d records with hash %x, but the sent one has %d with"
                  + " hash %x")
              .formatted(check.count(), check.hash(), sent.count(), sent.hash()));
    }
    return new ReceivedState(new StateStore(engine, index), point, registries);
  }

  /** Releases the index. Must not be called after {@link #complete} has returned. */
  @Override
  public void close() {
    index.close();
  }
}
