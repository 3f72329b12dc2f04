// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.engines;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.storage.Table;
import io.cairn.virtualtime.EventQueue;
import java.util.List;

/** The kind of storage engine that a simulated member uses. */
@OnLane("simulation")
public interface Storage {
  /** The backend name that is recorded in the member's directory. */
  String name();

  /**
   * Returns an empty set of engines for a new disk.
   *
   * @param queue the event queue, which supplies virtual time to the engines
   * @param tables every table that will be used
   */
  Engines onNewDisk(EventQueue queue, List<Table> tables);

  /**
   * Returns storage that is backed by sorted maps. It gives only the guarantees of {@code
   * io.cairn.spi.storage}: a crash may undo any number of the commits since the last barrier. This
   * is by far the fastest storage.
   */
  static Storage model() {
    return new ModelStorage();
  }

  /**
   * Returns storage that runs a real backend on local temporary files.
   *
   * <p>A crash leaves the files in their current state: data passed to the operating system is not
   * lost, even if the simulated power fails. The package {@code io.cairn.conformancetests.powercut}
   * tests the loss of such data.
   *
   * <p>Runs are repeatable if the engine is deterministic. That is, the same calls must always give
   * the same results, and must leave the same files for the simulator to copy.
   *
   * @throws IllegalArgumentException if the backend does not keep data across a restart
   */
  static Storage of(StorageBackend backend) {
    PluginDescriptor descriptor = backend.descriptor();
    if (!descriptor.offers(StorageBackend.DURABLE)) {
      throw new IllegalArgumentException(
          "the storage backend '%s' does not offer '%s': its members could not be restarted"
              .formatted(descriptor.name(), StorageBackend.DURABLE));
    }
    return new RealStorage(backend);
  }
}
