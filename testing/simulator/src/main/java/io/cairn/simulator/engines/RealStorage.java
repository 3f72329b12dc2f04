// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.engines;

import io.cairn.conformancetests.NativeLibraries;
import io.cairn.conformancetests.TemporaryFolders;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageOptions;
import io.cairn.spi.storage.Table;
import io.cairn.virtualtime.EventQueue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Provides engines from a real backend. While a simulated process runs, each directory of its disk
 * is backed by a real directory. While the process is down, the directory is kept in memory as an
 * immutable image, which costs nothing to copy.
 */
@OnLane("simulation")
final class RealStorage implements Storage {
  private static final long MEMORY_BYTES_MAX = 16 << 20;

  private final StorageBackend backend;

  RealStorage(StorageBackend backend) {
    this.backend = backend;
  }

  @Override
  public String name() {
    return backend.descriptor().name();
  }

  @Override
  public Engines onNewDisk(EventQueue queue, List<Table> tables) {
    return new Directories(queue, tables, new TreeMap<>());
  }

  private final class Directories implements Engines {
    private final EventQueue queue;
    private final List<Table> tables;

    /** The content of the directories when the last process exited. */
    private final Map<String, DirectoryImage> images;

    /** The directories that the running process uses. */
    private final Map<String, InUse> inUse = new TreeMap<>();

    Directories(EventQueue queue, List<Table> tables, Map<String, DirectoryImage> images) {
      this.queue = queue;
      this.tables = tables;
      this.images = images;
    }

    @Override
    public StorageEngine open(String directory) {
      @Nullable InUse used = inUse.get(directory);
      if (used == null) {
        used = new InUse(images.getOrDefault(directory, DirectoryImage.EMPTY));
        inUse.put(directory, used);
      }
      return used.open(queue, tables);
    }

    @Override
    public void clear(String directory) {
      images.remove(directory);
      @Nullable InUse used = inUse.remove(directory);
      if (used != null) {
        used.end();
      }
    }

    @Override
    public int processDied(Rng rng) {
      inUse.forEach((directory, used) -> images.put(directory, used.end()));
      inUse.clear();
      return 0; // A real engine does not report lost commits.
    }

    @Override
    public Engines copy() {
      TreeMap<String, DirectoryImage> now = new TreeMap<>(images);
      inUse.forEach((directory, used) -> now.put(directory, used.image()));
      return new Directories(queue, tables, now);
    }
  }

  /** A real directory, and the engines opened in it. */
  private final class InUse {
    private final Path directory;
    private final List<AbandonableEngine> opened = new ArrayList<>();

    InUse(DirectoryImage holds) {
      try {
        directory = ScratchDirectories.create();
        holds.writeTo(directory);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    StorageEngine open(EventQueue queue, List<Table> tables) {
      AbandonableEngine engine =
          new AbandonableEngine(
              backend.open(
                  new StorageOptions(
                      directory, tables, MEMORY_BYTES_MAX, NativeLibraries.directory())),
              tables,
              queue);
      opened.add(engine);
      return engine;
    }

    /** Reads the content of the directory without closing its engines. */
    DirectoryImage image() {
      try {
        return DirectoryImage.of(directory);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    /**
     * Returns the directory's final content. The image is taken before the engines are closed,
     * because closing might change the files.
     */
    DirectoryImage end() {
      DirectoryImage image = image();
      opened.forEach(AbandonableEngine::abandon);
      TemporaryFolders.delete(directory);
      return image;
    }
  }
}
