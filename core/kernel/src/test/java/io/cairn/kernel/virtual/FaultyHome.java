// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.virtual;

import io.cairn.conformancetests.forwarding.ForwardingEngine;
import io.cairn.environment.FileDisk;
import io.cairn.kernel.directory.EngineDirectories;
import io.cairn.kernel.directory.MemberDirectory;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.DiskFile;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.virtualtime.ForwardingDisk;
import io.cairn.virtualtime.ForwardingFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.ToIntFunction;

/**
 * A data directory that simulates power failures. The power can fail before or after any file
 * change, commit or barrier. Later operations have no effect. The same steps can also fail with an
 * I/O error.
 */
public final class FaultyHome {
  /** The power has failed. */
  public static final class PowerCut extends RuntimeException {
    private static final long serialVersionUID = 1L;

    PowerCut() {
      super("the power is cut");
    }
  }

  private final Path root;
  private final LongSupplier recorded;
  // The durable engines, by directory.
  private final Map<String, CrashingEngine> engines = new TreeMap<>();
  private long stepsLeft = Long.MAX_VALUE;
  private boolean cut;
  private long errorsLeft;
  private StorageException error = new StorageException.Failed("no error was injected", null);
  private final Set<String> opened = new TreeSet<>();

  /** The directory of a new member below {@code root}. */
  public FaultyHome(Path root, LongSupplier recorded) throws IOException {
    this.root = root;
    this.recorded = recorded;
    new MemberDirectory(FileDisk.withoutSync(root), "data").create("memory", 1, 2, 3);
  }

  /** Makes the power fail after this many steps. */
  public void cutAfter(long steps) {
    stepsLeft = steps;
  }

  /** Makes {@code count} steps fail after {@code steps} steps. Engines throw {@code error}. */
  public void failAfter(long steps, long count, StorageException error) {
    stepsLeft = steps;
    errorsLeft = count;
    this.error = error;
  }

  /** Ends the errors, and returns how many of them have not occurred. */
  public long heal() {
    long unused = errorsLeft;
    errorsLeft = 0;
    stepsLeft = Long.MAX_VALUE;
    return unused;
  }

  /** Counts a step, and fails if the power is off or an error is due. */
  public void step() {
    if (stepsLeft == 0 && errorsLeft > 0) {
      stepsLeft = --errorsLeft > 0 ? 0 : Long.MAX_VALUE;
      throw error;
    }
    if (cut) {
      throw new PowerCut();
    }
    if (stepsLeft-- == 0) {
      cut = true;
      throw new PowerCut();
    }
  }

  /** Restores the power; {@code kept} chooses how many commits of each engine survive. */
  public void restore(ToIntFunction<CrashingEngine> kept) {
    cut = false;
    opened.clear();
    stepsLeft = Long.MAX_VALUE;
    engines.replaceAll((folder, engine) -> engine.crash(kept.applyAsInt(engine)));
  }

  /** The engines for one run of the member. */
  public EngineDirectories engines() {
    return new EngineDirectories(new FaultyDisk(), FaultyEngine::new, recorded);
  }

  /** Returns the disk that holds the files. */
  public Disk disk() {
    return new FaultyDisk();
  }

  /** Opens the engine in {@code folder}, as each run of the member does. */
  public StorageEngine open(String folder) {
    return new FaultyEngine(folder);
  }

  /** The names in the member's directory. */
  public List<String> names() throws IOException {
    return FileDisk.withoutSync(root).list(MemberDirectory.MEMBER);
  }

  /** Returns the engine of a directory. The engine exists until the directory is removed. */
  private CrashingEngine engine(String folder) {
    return engines.computeIfAbsent(folder, name -> new CrashingEngine());
  }

  /** After a power failure only closing works, and changes nothing. */
  private final class FaultyEngine implements ForwardingEngine {
    private final CrashingEngine engine;
    private final String folder;

    FaultyEngine(String folder) {
      if (!opened.add(folder)) {
        throw new StorageException.InUse(folder + " is open");
      }
      this.folder = folder;
      this.engine = engine(folder);
    }

    @Override
    public StorageEngine delegate() {
      return engine;
    }

    @Override
    public void commit(List<Mutation> batch) {
      step();
      engine.commit(batch);
      step();
    }

    @Override
    public void barrier() {
      step();
      engine.barrier();
      step();
    }

    @Override
    public void close() {
      opened.remove(folder); // The restart reads the content again.
    }
  }

  private interface Change {
    void make() throws IOException;
  }

  /** Moving the directory of an engine moves its content. */
  private final class FaultyDisk implements ForwardingDisk {
    private final Disk disk = FileDisk.withoutSync(root);

    private void step() throws IOException {
      try {
        FaultyHome.this.step();
      } catch (StorageException injected) {
        throw new IOException(injected);
      }
    }

    private void change(Change change) throws IOException {
      step();
      change.make();
      step();
    }

    @Override
    public Disk delegate() {
      return disk;
    }

    @Override
    public DiskFile create(String path) throws IOException {
      step();
      DiskFile file = disk.create(path);
      return new ForwardingFile() {
        @Override
        public DiskFile delegate() {
          return file;
        }

        @Override
        public void write(long at, ByteBuffer source) throws IOException {
          change(() -> file.write(at, source));
        }

        @Override
        public void truncate(long size) throws IOException {
          change(() -> file.truncate(size));
        }

        @Override
        public void sync() throws IOException {
          change(file::sync);
        }
      };
    }

    @Override
    public void rename(String from, String to) throws IOException {
      change(() -> disk.rename(from, to));
    }

    @Override
    public void remove(String path) throws IOException {
      change(() -> {
        disk.remove(path);
        engines.remove(path);
      });
    }

    @Override
    public void createDirectories(String path) throws IOException {
      change(() -> disk.createDirectories(path));
    }

    @Override
    public void syncDirectory(String directory) throws IOException {
      change(() -> disk.syncDirectory(directory));
    }

    @Override
    public long freeBytes() throws IOException {
      step();
      return disk.freeBytes();
    }
  }
}
