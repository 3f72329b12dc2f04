// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.parts;

import io.cairn.conformancetests.consensus.ConsensusFixture;
import io.cairn.simulator.engines.Storage;
import io.cairn.spi.storage.StorageBackend;
import java.util.Arrays;
import java.util.List;

/**
 * The consensus and storage implementations that simulated members use.
 *
 * @param consensus the consensus engine
 * @param storages the storage engines, at least one; if there are several, they are assigned to
 *     members round-robin
 */
public record Parts(ConsensusPart consensus, List<Storage> storages) {
  /** Copies the list. */
  public Parts {
    storages = List.copyOf(storages);
    if (storages.isEmpty()) {
      throw new IllegalArgumentException("at least one storage is required");
    }
  }

  /**
   * Returns the default parts: Cairn's Raft, and simulated storage engines that give only the
   * minimum guarantees of the storage contract.
   */
  public static Parts ofCairn() {
    return new Parts(SimulatedRaft::fixture, List.of(Storage.model()));
  }

  /**
   * Returns a copy that uses the given consensus engine. That engine does not receive the {@link
   * Knobs}.
   */
  public Parts withConsensus(ConsensusFixture fixture) {
    return new Parts(_ -> fixture, storages);
  }

  /**
   * Returns a copy that uses real backends, which are assigned to members round-robin.
   *
   * @throws IllegalArgumentException if a backend does not keep data across a restart
   */
  public Parts withStorage(StorageBackend... backends) {
    return new Parts(consensus, Arrays.stream(backends).map(Storage::of).toList());
  }

  /**
   * Returns the storage that is assigned to a member. The assignment stays the same across
   * restarts.
   */
  public Storage storageOf(long member) {
    return storages.get((int) Math.floorMod(member - 1, (long) storages.size()));
  }
}
