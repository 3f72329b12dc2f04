// SPDX-License-Identifier: Apache-2.0
package io.cairn.virtualtime;

import io.cairn.spi.environment.DiskFile;
import io.cairn.spi.environment.ThreadSafe;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory disk that tracks which content is durable. There are two kinds of power failures:
 * {@link #afterPowerCut} loses everything that was not synced, which the disk contract allows.
 * {@link #powerCut} keeps a random subset of the unsynced sectors and a random prefix of the
 * unsynced directory changes. A process exit alone loses nothing.
 */
@ThreadSafe
public final class VirtualDisk extends FileTree<VirtualDisk.Content> {
  private static final int SECTOR = 512;

  static final class Content {
    byte[] now = new byte[0];
    byte[] durable = new byte[0];
    final BitSet dirty = new BitSet();

    static Content durable(byte[] bytes) {
      Content content = new Content();
      content.now = bytes.clone();
      content.durable = bytes.clone();
      return content;
    }

    /** Copies only the dirty sectors, because log files are large. */
    void sync() {
      if (durable.length != now.length) {
        durable = Arrays.copyOf(durable, now.length);
      }
      dirty.stream().forEach(sector -> keep(sector, durable));
      dirty.clear();
    }

    void keep(int sector, byte[] target) {
      int from = sector * SECTOR;
      int length = Math.min(SECTOR, now.length - from);
      if (length > 0) {
        System.arraycopy(now, from, target, from, length);
      }
    }
  }

  private TreeMap<String, Content> durableNames = new TreeMap<>();
  private final List<TreeMap<String, Content>> unsyncedNames = new ArrayList<>();
  private long operationsLeft = Long.MAX_VALUE;
  private boolean failing;
  private boolean failsNextSync;
  private int opensToFail;
  private long syncs;
  private int openFiles;

  /**
   * Allows {@code operations} more writes, syncs and directory changes, and fails all later ones.
   */
  public synchronized void cutPowerAfter(long operations) {
    operationsLeft = operations;
  }

  /** Sets whether syncs fail with an exception. */
  public synchronized void failSyncs(boolean fail) {
    failing = fail;
  }

  /** Fails the next sync only. Linux reports a lost write once, and a retry then succeeds. */
  public synchronized void failNextSync() {
    failsNextSync = true;
  }

  /** Fails the next {@code count} attempts to open a file, as if file descriptors had run out. */
  public synchronized void failOpens(int count) {
    opensToFail = count;
  }

  /** Returns the number of file syncs so far. */
  public synchronized long syncs() {
    return syncs;
  }

  /** How many files are open. */
  public synchronized int openFiles() {
    return openFiles;
  }

  /** Whether anything written to a file could still be lost. */
  public synchronized boolean hasUnsynced() {
    return names.values().stream().anyMatch(content -> !content.dirty.isEmpty());
  }

  /** Returns a copy of the disk as a power cut would leave it now, without any unsynced data. */
  public synchronized VirtualDisk afterPowerCut() {
    VirtualDisk left = new VirtualDisk();
    durableNames.forEach((path, content) -> left.replace(path, content.durable));
    return left;
  }

  /** Simulates a power failure. Unsynced changes are kept or lost at random. */
  public synchronized void powerCut(Random random) {
    if (!unsyncedNames.isEmpty()) {
      int kept = random.nextInt(unsyncedNames.size() + 1);
      durableNames = kept == 0 ? durableNames : unsyncedNames.get(kept - 1);
    }
    names = new TreeMap<>(durableNames);
    unsyncedNames.clear();
    int mode = random.nextInt(3);
    for (Content content : names.values()) {
      byte[] after = Arrays.copyOf(content.durable, content.now.length);
      content.dirty.stream()
          .filter(_ -> mode == 0 || (mode == 1 && random.nextBoolean()))
          .forEach(sector -> content.keep(sector, after));
      content.now = after;
      content.durable = after.clone();
      content.dirty.clear();
    }
    restart();
  }

  /** Simulates an exit of the process without a power failure. */
  public synchronized void restart() {
    operationsLeft = Long.MAX_VALUE;
    failing = false;
    opensToFail = 0;
    failsNextSync = false;
  }

  /** The current content of a file. */
  public synchronized byte[] content(String path) {
    Content content = names.get(path);
    if (content == null) {
      throw new IllegalArgumentException("no file " + path);
    }
    return content.now.clone();
  }

  /** Durably replaces a file's content, to simulate a change made by an operator. */
  public synchronized void replace(String path, byte[] bytes) {
    Content content = Content.durable(bytes);
    names.put(path, content);
    durableNames.put(path, content);
  }

  /** Returns a copy of this disk in which all current content is durable. */
  public synchronized VirtualDisk copy() {
    VirtualDisk copy = new VirtualDisk();
    names.forEach((path, content) -> copy.replace(path, content.now));
    return copy;
  }

  private void operation() {
    if (operationsLeft <= 0) {
      operationsLeft = -1;
      throw new PowerCut();
    }
    operationsLeft--;
  }

  @Override
  public synchronized DiskFile open(String path) throws IOException {
    if (opensToFail > 0) {
      opensToFail--;
      throw new IOException("too many open files (injected by the test)");
    }
    return super.open(path);
  }

  @Override
  protected Content newContent() {
    return new Content();
  }

  @Override
  protected DiskFile handle(String path, Content content) {
    return new OpenFile(content);
  }

  @Override
  protected void move(@Nullable String from, @Nullable String to, Content content) {
    operation();
    super.move(from, to, content);
    unsyncedNames.add(new TreeMap<>(names));
  }

  @Override
  public synchronized void syncDirectory(String directory) throws IOException {
    operation();
    requireSyncs();
    syncNames(directory, durableNames);
    unsyncedNames.forEach(later -> syncNames(directory, later));
    if (durableNames.equals(names)) {
      unsyncedNames.clear();
    }
  }

  private void syncNames(String directory, Map<String, Content> target) {
    target.keySet().removeIf(name -> isIn(directory, name));
    names.forEach((name, content) -> {
      if (isIn(directory, name)) {
        target.put(name, content);
      }
    });
  }

  private static boolean isIn(String directory, String name) {
    String prefix = prefixOf(directory);
    return name.startsWith(prefix) && name.indexOf('/', prefix.length()) < 0;
  }

  private void requireSyncs() throws IOException {
    if (failing || failsNextSync) {
      failsNextSync = false;
      throw new IOException("sync failed (injected by the test)");
    }
  }

  @Override
  public long freeBytes() {
    return Long.MAX_VALUE;
  }

  private final class OpenFile implements DiskFile {
    private final Content content;

    private boolean closed;

    OpenFile(Content content) {
      this.content = content;
      openFiles++;
    }

    @Override
    public int read(long at, ByteBuffer target) {
      synchronized (VirtualDisk.this) {
        int length = (int) Math.min(target.remaining(), content.now.length - at);
        if (length <= 0) {
          return -1;
        }
        target.put(content.now, (int) at, length);
        return length;
      }
    }

    @Override
    public void write(long at, ByteBuffer source) {
      synchronized (VirtualDisk.this) {
        // The power may fail in the middle of the write. Any subset of its sectors may then have
        // been written.
        boolean last = operationsLeft == 0;
        int length = source.remaining();
        if (at + length > content.now.length) {
          content.now = Arrays.copyOf(content.now, (int) at + length);
        }
        if (operationsLeft >= 0) {
          source.get(content.now, (int) at, length);
          content.dirty.set((int) at / SECTOR, ((int) at + length - 1) / SECTOR + 1);
        }
        if (last) {
          operationsLeft = -1;
        }
        if (operationsLeft < 0) {
          throw new PowerCut();
        }
        operationsLeft--;
      }
    }

    @Override
    public void truncate(long size) {
      synchronized (VirtualDisk.this) {
        operation();
        int from = (int) Math.min(size, content.now.length);
        content.now = Arrays.copyOf(content.now, (int) size);
        content.dirty.set(from / SECTOR, (int) size / SECTOR + 1);
      }
    }

    @Override
    public void sync() throws IOException {
      synchronized (VirtualDisk.this) {
        syncs++;
        requireSyncs();
        operation();
        content.sync();
      }
    }

    @Override
    public long size() {
      synchronized (VirtualDisk.this) {
        return content.now.length;
      }
    }

    @Override
    public void close() {
      synchronized (VirtualDisk.this) {
        openFiles -= closed ? 0 : 1;
        closed = true;
      }
    }
  }
}
