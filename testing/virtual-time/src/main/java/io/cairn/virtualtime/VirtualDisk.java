// SPDX-License-Identifier: Apache-2.0
package io.cairn.virtualtime;

import io.cairn.spi.environment.DiskFile;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A member's disk, which outlives its processes. Data is durable once a sync has completed. A crash
 * keeps a random subset of later changes: each write survives whole, torn at sector boundaries, or
 * not at all, and directory changes survive independently of file data.
 *
 * <p>A sync returns at once but {@linkplain EventQueue#elapse takes} virtual time. Normally the
 * data is durable immediately. If the sync's effect is {@linkplain #syncsAreInvisibleWhile
 * deferred}, a power failure can still lose the data until that time has elapsed.
 *
 * <p>After a failed sync the operating system considers the pages clean, although they never
 * reached the medium. A repeated sync reports success, and the data is missing after a crash.
 */
@ThreadSafe
public final class VirtualDisk extends FileTree<FileContent> {
  /** The smallest unit that is written atomically. */
  public static final int SECTOR = 512;

  /**
   * The current properties of a disk.
   *
   * @param syncNanos the average duration of a sync
   * @param slowSyncNanos the duration of a slow sync
   * @param slowSyncs the number of slow syncs per 1,000 syncs
   * @param syncErrors the number of failures per 10,000 syncs
   * @param writeErrors the number of failures per 10,000 writes
   */
  public record Health(
      long syncNanos, long slowSyncNanos, int slowSyncs, int syncErrors, int writeErrors) {
    /** A fast disk without errors. */
    public static final Health GOOD = new Health(300_000, 0, 0, 0, 0);
  }

  /** A directory change that may still be lost. */
  private record NameChange(@Nullable String from, @Nullable String to, FileContent content) {
    /** The name whose directory must be synced. */
    String name() {
      return to != null ? to : Objects.requireNonNull(from);
    }

    void apply(TreeMap<String, FileContent> names) {
      if (from != null) {
        names.remove(from);
      }
      if (to != null) {
        names.put(to, content);
      }
    }
  }

  private final EventQueue queue;
  private final Rng rng;
  private TreeMap<String, FileContent> durableNames = new TreeMap<>();
  private final List<NameChange> nameChanges = new ArrayList<>();

  /**
   * The factor by which this disk is slower than normal. A third of the simulated disks are as slow
   * as a cloud volume, which makes the WAL run several syncs concurrently.
   */
  private final int slowness;

  private Health health = Health.GOOD;
  private long capacityBytes = Long.MAX_VALUE;
  private long epoch;
  private int operationsLeft = -1;
  private Runnable atLastOperation = () -> {};
  private long syncsToFail;
  private int opensToFail;
  private long syncs;
  private int openFiles;
  private long failedSyncs;
  private long failedWrites;
  private long cutSyncs;
  private long slowUntilNanos;
  private long tornWrites;
  private BooleanSupplier goesOn = () -> false;

  /** Creates an empty disk whose syncs delay nothing. */
  public VirtualDisk() {
    this(new EventQueue(), new ZeroRng());
  }

  /** Creates an empty disk whose syncs take the time of {@code queue}. */
  public VirtualDisk(EventQueue queue, Rng rng) {
    this.queue = queue;
    this.rng = rng;
    this.slowness = rng.split("speed").below(3) == 0 ? 8 : 1;
  }

  /** Changes the properties of the disk. */
  public synchronized void health(Health next) {
    health = next;
  }

  /** Sets whether all syncs fail. */
  public synchronized void failSyncs(boolean fail) {
    syncsToFail = fail ? Long.MAX_VALUE : 0;
  }

  /** Fails the next sync only. */
  public synchronized void failNextSync() {
    syncsToFail = 1;
  }

  /** Fails the next {@code count} attempts to open a file, as if file descriptors had run out. */
  public synchronized void failOpens(int count) {
    opensToFail = count;
  }

  /** The number of file syncs so far. */
  public synchronized long syncs() {
    return syncs;
  }

  /** How many files are open. */
  public synchronized int openFiles() {
    return openFiles;
  }

  /** Whether anything written to a file could still be lost. */
  public synchronized boolean hasUnsynced() {
    return names.values().stream().anyMatch(content -> !content.pending.isEmpty());
  }

  /** Sets the disk's free space. A negative value means unlimited space. */
  public synchronized void room(long bytes) {
    capacityBytes = bytes < 0 ? Long.MAX_VALUE : usedBytes() + bytes;
  }

  /**
   * Defers the effect of syncs while {@code invisible} returns true. The data then becomes durable
   * at the end of the sync's simulated duration instead of immediately.
   */
  public synchronized void syncsAreInvisibleWhile(BooleanSupplier invisible) {
    goesOn = invisible;
  }

  /**
   * The time at which the last slow sync completes. A slow sync that has already started takes its
   * full time even if the disk is repaired.
   */
  public synchronized long slowUntilNanos() {
    return slowUntilNanos;
  }

  /** The number of syncs that power failures have interrupted. */
  public synchronized long cutSyncs() {
    return cutSyncs;
  }

  /** The number of writes that power failures have torn. */
  public synchronized long tornWrites() {
    return tornWrites;
  }

  /** The number of syncs and writes that failed. */
  public synchronized long failures() {
    return failedSyncs + failedWrites;
  }

  /**
   * Simulates an exit of the process without a power failure. Nothing is lost, and open files
   * become invalid.
   */
  public synchronized void processDied() {
    epoch++;
    operationsLeft = -1;
    syncsToFail = 0;
    opensToFail = 0;
  }

  /**
   * Lets {@code operations} operations pass. All later ones throw {@link MemberStopped}, until the
   * test decides whether {@linkplain #processDied the process} or {@linkplain #powerFailed(Random)
   * the power} has failed.
   */
  public synchronized void stopAfter(int operations) {
    operationsLeft = operations;
    atLastOperation =
        () -> {
          epoch++;
          operationsLeft = 0;
        };
  }

  /**
   * Schedules a power failure after the given number of disk operations. Writes, syncs and
   * directory changes count as operations.
   *
   * @param then called when the power fails
   */
  public synchronized void cutPowerAfter(int operations, Runnable then) {
    operationsLeft = operations;
    atLastOperation =
        () -> {
          powerFailed(PowerFailure.withinAnOperation(rng::below));
          then.run();
        };
  }

  /** Cancels the scheduled stop or power failure. */
  public synchronized void keepPower() {
    operationsLeft = -1;
  }

  /** Cuts the power. Data that is not durable is kept or lost at random. */
  public synchronized void powerFailed() {
    powerFailed(PowerFailure.atRest(rng::below));
  }

  /** Cuts the power, and lets {@code random} decide what is kept. */
  public synchronized void powerFailed(Random random) {
    powerFailed(PowerFailure.atRest(random::nextInt));
  }

  private void powerFailed(PowerFailure failure) {
    processDied();
    for (NameChange change : nameChanges) {
      if (failure.spares()) {
        change.apply(durableNames);
      }
    }
    nameChanges.clear();
    names = new TreeMap<>(durableNames);
    for (FileContent content : names.values()) {
      content.settle(queue.now());
      if (content.isBeingSynced()) {
        cutSyncs++;
      }
      for (FileContent.Pending pending : content.pending) {
        if (!pending.lost && failure.spares() && pending.writtenAtNanos <= queue.now()) {
          content.makeDurable(failure.leavesOf(pending.write, content));
        }
      }
      content.pending.clear();
      content.now = content.durable.clone();
      content.size = content.durableSize;
    }
    tornWrites += failure.tornWrites();
  }

  /** Flips one bit in a file. */
  public synchronized void rot(String path, long at, int bit) {
    FileContent content = names.get(path);
    if (content != null && at < content.size) {
      content.settle(queue.now());
      content.now[(int) at] ^= (byte) (1 << bit);
      if (at < content.durableSize) {
        content.durable[(int) at] ^= (byte) (1 << bit);
      }
    }
  }

  /**
   * Returns the number of bytes at the start of the file that are provably durable. Suppose that
   * record A is synced, and record B is appended afterwards. If recovery finds B, it knows that A
   * was durable. Recovery has no such proof for the rest of the file, so it may mistake damage
   * there for a torn write.
   */
  public synchronized long coveredBytes(String path) {
    FileContent content = names.get(path);
    return content == null ? 0 : Math.min(content.coveredBytes, content.size);
  }

  /** Removes all files from the disk. */
  public synchronized void wipe() {
    epoch++;
    names.clear();
    durableNames.clear();
    nameChanges.clear();
  }

  /** The current content of a file. */
  public synchronized byte[] content(String path) {
    FileContent content = Objects.requireNonNull(names.get(path), path);
    return Arrays.copyOf(content.now, content.size);
  }

  /** Durably replaces a file's content, as an operator would. */
  public synchronized void replace(String path, byte[] bytes) {
    FileContent content = new FileContent();
    FileContent.Write all = new FileContent.Write(0, Bytes.of(bytes), bytes.length);
    content.write(all, queue.now());
    content.makeDurable(all);
    content.pending.clear();
    nameChanges.removeIf(change -> path.equals(change.name()));
    names.put(path, content);
    durableNames.put(path, content);
  }

  /** Returns a copy of this disk in which all current content is durable. */
  public synchronized VirtualDisk copy() {
    VirtualDisk copy = new VirtualDisk();
    copy.restore(this);
    return copy;
  }

  /** Returns a copy of this disk without anything that is not durable. */
  public synchronized VirtualDisk afterPowerCut() {
    VirtualDisk left = new VirtualDisk();
    durableNames.forEach(
        (path, content) -> left.replace(path, Arrays.copyOf(content.durable, content.durableSize)));
    return left;
  }

  /** Replaces all files on the disk with those of {@code other}. */
  public synchronized void restore(VirtualDisk other) {
    wipe();
    other.paths().forEach(path -> replace(path, other.content(path)));
  }

  @Override
  public synchronized DiskFile open(String path) throws IOException {
    if (opensToFail > 0) {
      opensToFail--;
      throw new IOException("too many open files");
    }
    return super.open(path);
  }

  @Override
  protected void move(@Nullable String from, @Nullable String to, FileContent moved) {
    if (goesOn.getAsBoolean()) {
      // A directory change takes effect at once, but an earlier sync by the same task may still be
      // deferred. Complete such syncs first. Otherwise a crash could keep the directory change and
      // lose data that was synced before it.
      names.values().forEach(content -> content.settle(queue.now()));
    }
    operation();
    super.move(from, to, moved);
    nameChanges.add(new NameChange(from, to, moved));
    moved.renamed();
  }

  private void checkSpace(long more) throws IOException {
    if (more > 0 && capacityBytes != Long.MAX_VALUE && freeBytes() < more) {
      failedWrites++;
      throw new IOException("no space left on device");
    }
  }

  @Override
  protected FileContent newContent() throws IOException {
    checkSpace(1);
    return new FileContent();
  }

  @Override
  protected DiskFile handle(String path, FileContent content) {
    return new OpenFile(path, content);
  }

  @Override
  public synchronized void syncDirectory(String directory) throws IOException {
    beginSync(directory);
    for (Iterator<NameChange> i = nameChanges.iterator(); i.hasNext(); ) {
      NameChange change = i.next();
      if (isEntryOf(prefixOf(directory), change.name())) {
        change.apply(durableNames);
        i.remove();
      }
    }
  }

  /** The removal of a subdirectory is an entry too, and takes all that was below it along. */
  private boolean isEntryOf(String prefix, String name) {
    int slash = name.indexOf('/', prefix.length());
    return name.startsWith(prefix) && (slash < 0 || !exists(name.substring(0, slash)));
  }

  @Override
  public synchronized long freeBytes() {
    if (capacityBytes == Long.MAX_VALUE) {
      return Long.MAX_VALUE;
    }
    return Math.max(0, capacityBytes - usedBytes());
  }

  private long usedBytes() {
    long used = 0;
    for (FileContent content : names.values()) {
      used += content.size;
    }
    return used;
  }

  /** Ends the process before an operation, if that is due. */
  private void operation() {
    if (operationsLeft >= 0 && --operationsLeft < 0) {
      atLastOperation.run();
      throw new MemberStopped("the power fails", new IOException("no power"));
    }
  }

  private void beginSync(String path) throws IOException {
    operation();
    boolean slow = health.slowSyncs() > 0 && rng.below(1000) < health.slowSyncs();
    long about = slow ? health.slowSyncNanos() : health.syncNanos() * slowness;
    queue.elapse(about / 2 + (about == 0 ? 0 : Long.remainderUnsigned(rng.next(), about)));
    if (slow) {
      slowUntilNanos = Math.max(slowUntilNanos, queue.now());
    }
    if (syncsToFail > 0 || (health.syncErrors() > 0 && rng.below(10_000) < health.syncErrors())) {
      syncsToFail = Math.max(0, syncsToFail - 1);
      failedSyncs++;
      throw new IOException("sync of '" + path + "' failed");
    }
  }

  private final class OpenFile implements DiskFile {
    private final String path;
    private final FileContent content;
    private final long openedIn = epoch;
    private boolean isClosed;

    OpenFile(String path, FileContent content) {
      this.path = path;
      this.content = content;
      openFiles++;
    }

    private void checkOpen() throws IOException {
      if (openedIn != epoch) {
        throw new IOException("file '" + path + "' was opened by a process that has exited");
      }
    }

    @Override
    public int read(long at, ByteBuffer target) throws IOException {
      synchronized (VirtualDisk.this) {
        checkOpen();
        int length = (int) Math.min(target.remaining(), content.size - at);
        if (length <= 0) {
          return target.hasRemaining() ? -1 : 0;
        }
        target.put(content.now, (int) at, length);
        return length;
      }
    }

    @Override
    public void write(long at, ByteBuffer source) throws IOException {
      synchronized (VirtualDisk.this) {
        checkOpen();
        int length = source.remaining();
        checkSpace(at + length - content.size);
        if (health.writeErrors() > 0 && rng.below(10_000) < health.writeErrors()) {
          failedWrites++;
          throw new IOException("write to '" + path + "' failed");
        }
        byte[] bytes = new byte[length];
        source.get(bytes);
        content.write(
            new FileContent.Write(at, Bytes.of(bytes), Math.max(content.size, at + length)),
            queue.now());
        // The power may fail in the middle of the write, so a part of it may reach the medium.
        operation();
      }
    }

    @Override
    public void truncate(long size) throws IOException {
      synchronized (VirtualDisk.this) {
        checkOpen();
        checkSpace(size - content.size);
        content.write(new FileContent.Write(0, Bytes.EMPTY, size), queue.now());
      }
    }

    @Override
    public void sync() throws IOException {
      synchronized (VirtualDisk.this) {
        checkOpen();
        syncs++;
        try {
          beginSync(path);
        } catch (IOException failed) {
          content.settle(queue.eventTime());
          for (FileContent.Pending pending : content.pending) {
            // The failed sync loses all pending writes, except writes that an earlier sync is still
            // making durable. Such a sync can be left over from a process that has died.
            pending.lost |= pending.durableAtNanos == Long.MAX_VALUE;
          }
          throw failed;
        }
        content.syncedAt(goesOn.getAsBoolean() ? queue.now() : Long.MIN_VALUE);
        content.settle(queue.eventTime());
      }
    }

    @Override
    public long size() throws IOException {
      synchronized (VirtualDisk.this) {
        checkOpen();
        return content.size;
      }
    }

    @Override
    public void close() {
      synchronized (VirtualDisk.this) {
        openFiles -= isClosed ? 0 : 1;
        isClosed = true;
      }
    }
  }
}
