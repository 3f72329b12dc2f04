// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.cluster;

import io.cairn.kernel.directory.EngineSwap;
import io.cairn.kernel.directory.MemberDirectory;
import io.cairn.kernel.directory.MemberIdentity;
import io.cairn.kernel.state.Tables;
import io.cairn.simulator.engines.Engines;
import io.cairn.simulator.engines.Storage;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.virtualtime.EventQueue;
import io.cairn.virtualtime.VirtualDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A member's data directory, which outlives the member's processes. This class holds the files and
 * engines, and injects faults into them while no process runs.
 */
@OnLane("simulation")
public final class SimulatedDirectory {
  /**
   * {@link #rot} damages a log file only if more than this many bytes of the file are provably
   * durable.
   */
  private static final int COVERED_BYTES_MIN = 4_000;

  private final String name;
  private final EventQueue queue;
  private final Storage storage;
  private final VirtualDisk disk;

  /**
   * Holds the storage engine for each engine directory. An engine is ignored if its directory does
   * not exist on the disk.
   */
  private Engines engines;

  private @Nullable Copy copy;

  /** Maps each directory to the engine that the running process has opened there. */
  private final Map<String, StorageEngine> open = new TreeMap<>();

  private boolean damaged;
  private boolean wiped;
  private boolean rolledBack;

  /**
   * Whether the member has durably recorded that other members reject it. The flag is reset when
   * the directory is replaced by an older copy.
   */
  private boolean remembersRefusal;

  /**
   * A point-in-time copy of the data directory.
   *
   * @param boot the restart count
   */
  private record Copy(VirtualDisk files, Engines engines, long boot) {}

  /** Creates an empty directory. */
  public SimulatedDirectory(String name, EventQueue queue, Storage storage, Rng rngOfDisk) {
    this(
        name,
        queue,
        storage,
        new VirtualDisk(queue, rngOfDisk),
        storage.onNewDisk(queue, Tables.ALL));
  }

  private SimulatedDirectory(
      String name, EventQueue queue, Storage storage, VirtualDisk disk, Engines engines) {
    this.name = name;
    this.queue = queue;
    this.storage = storage;
    this.disk = disk;
    this.engines = engines;
  }

  /** Returns the same files for a successor, without the record of injected faults. */
  SimulatedDirectory handOver() {
    return new SimulatedDirectory(name, queue, storage, disk, engines);
  }

  /** Returns a copy on another disk. A process may be running. */
  public SimulatedDirectory duplicate(Rng dice) {
    VirtualDisk other = new VirtualDisk(queue, dice.split("copy " + dice.next()));
    other.restore(disk.copy());
    return new SimulatedDirectory(name, queue, storage, other, engines.copy());
  }

  /** The name of the storage backend. */
  public String backend() {
    return storage.name();
  }

  public VirtualDisk disk() {
    return disk;
  }

  /** The directory of the engine in use. */
  String currentEngine() {
    try {
      return new EngineSwap(disk, new MemberDirectory(disk, name)).current();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Opens the storage engine in {@code directory}. The simulated disk holds only a placeholder file
   * instead of the engine's content.
   */
  public StorageEngine openEngine(String directory) {
    String file = directory + "/ENGINE";
    try {
      if (!disk.exists(file)) {
        disk.create(file).close();
        disk.syncDirectory(directory);
        engines.clear(directory);
      }
    } catch (IOException e) {
      throw new StorageException.Failed("cannot create an engine in '" + directory + "'", e);
    }
    StorageEngine opened = engines.open(directory);
    open.put(directory, opened);
    return opened;
  }

  /**
   * Simulates a crash: the process exits without closing anything.
   *
   * @param power whether the power has failed too
   * @return how many engines have lost commits
   */
  public int processDied(boolean power, Rng rng) {
    if (power) {
      disk.powerFailed();
    } else {
      disk.processDied();
    }
    open.clear();
    return engines.processDied(rng);
  }

  /** Returns the engine that the running process uses, without the wrappers that observe it. */
  public StorageEngine openedEngine() {
    return Objects.requireNonNull(open.get(currentEngine()));
  }

  /** Empties the engine in a directory. No process may be running. */
  void deleteEngine(String directory) {
    engines.clear(directory);
  }

  /**
   * Flips a bit in a durable part of the log. A part is known to be durable if later records follow
   * it.
   *
   * @param logDirectory the directory of the log
   * @return whether there was such a part
   */
  boolean rot(String logDirectory, int perMille) {
    for (String segment : disk.paths()) {
      long covered = disk.coveredBytes(segment);
      if (segment.startsWith(logDirectory) && covered > COVERED_BYTES_MIN) {
        damaged = true;
        // Flip a bit in the first third of the durable bytes. The log learns of a completed sync
        // only after a delay, so it could mistake damage near the end for a torn write.
        disk.rot(segment, covered / 3 * perMille / 1000, perMille % 8);
        return true;
      }
    }
    return false;
  }

  /** Empties the directory: the next process starts as a new member. */
  void wipe() {
    damaged = true;
    wiped = true;
    disk.wipe();
    engines = storage.onNewDisk(queue, Tables.ALL);
  }

  /** Saves a copy of the directory for a later {@link #rollBack}. */
  void copyAway() {
    copy = new Copy(disk.copy(), engines.copy(), boot());
  }

  private long boot() {
    try {
      return new MemberDirectory(disk, name).read().map(MemberIdentity::boot).orElse(0L);
    } catch (MemberDirectory.IdentityLost _) {
      return 0; // A power cut has interrupted a rejoin.
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Returns the restart count stored in the saved copy of the directory, or 0 if there is no copy.
   */
  long bootOfCopy() {
    return copy == null ? 0 : copy.boot();
  }

  /** Replaces the directory with its saved copy. */
  void rollBack() {
    Copy older = copy;
    if (older == null) {
      throw new IllegalStateException("there is no copy of the directory of " + name);
    }
    remembersRefusal = false;
    damaged = true;
    rolledBack = true;
    disk.restore(older.files());
    engines = older.engines().copy();
  }

  /**
   * Whether the directory was rolled back to an older copy without the member knowing yet. Only
   * other members can detect such a rollback.
   */
  boolean needsWitness() {
    return rolledBack && !remembersRefusal;
  }

  /** Notes that the member has durably recorded that other members reject it. */
  void remembersRefusal() {
    remembersRefusal = true;
  }

  boolean isWiped() {
    return wiped;
  }

  boolean isRolledBack() {
    return rolledBack;
  }

  /**
   * Whether the log was corrupted, or the directory was wiped or rolled back. Damage to a storage
   * engine does not count.
   */
  boolean isDamaged() {
    return damaged;
  }
}
