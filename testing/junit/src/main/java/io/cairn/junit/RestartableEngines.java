// SPDX-License-Identifier: Apache-2.0
package io.cairn.junit;

import io.cairn.backendmemory.MemoryBackend;
import io.cairn.kernel.state.Tables;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageOptions;
import io.cairn.spi.storage.StorageSize;
import io.cairn.spi.storage.StorageView;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The storage engines of one member. Their content is kept on the heap and survives a restart of
 * the member, as files would.
 */
@ThreadSafe
final class RestartableEngines {
  private final Disk disk;

  // Maps each directory path to its in-memory engine. Guarded by this.
  private final Map<String, StorageEngine> engines = new TreeMap<>();

  RestartableEngines(Disk disk) {
    this.disk = disk;
  }

  /**
   * Opens the engine in a directory. The data is kept in memory, so the directory holds only an
   * empty marker file.
   */
  synchronized StorageEngine open(String directory) {
    String file = directory + "/ENGINE";
    try {
      if (!disk.exists(file)) {
        disk.create(file).close();
        engines.put(directory, new MemoryBackend().open(OPTIONS));
      }
    } catch (IOException e) {
      throw new StorageException.Failed("cannot create an engine in '" + directory + "'", e);
    }
    StorageEngine engine = engines.get(directory);
    if (engine == null) {
      throw new StorageException.Failed("the engine in '" + directory + "' was removed", null);
    }
    return new Opened(engine);
  }

  /** A handle to an engine. Closing the handle preserves the engine's content. */
  private record Opened(StorageEngine engine) implements StorageEngine {
    @Override
    public StorageView view() {
      return engine.view();
    }

    @Override
    public void commit(List<Mutation> batch) {
      engine.commit(batch);
    }

    @Override
    public void barrier() {
      engine.barrier();
    }

    @Override
    public StorageSize size() {
      return engine.size();
    }

    @Override
    public void reclaim() {
      engine.reclaim();
    }

    @Override
    public void close() {
      // Leave the engine open, so that its content is available after a restart.
    }
  }

  /** The memory engine ignores all options except the tables. */
  private static final StorageOptions OPTIONS =
      new StorageOptions(Path.of(""), Tables.ALL, 0, Path.of(""));
}
