// SPDX-License-Identifier: Apache-2.0
package io.cairn.junit;

import io.cairn.spi.environment.DiskFile;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.virtualtime.FileTree;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A disk that keeps its files on the heap. Pages that are unwritten or all zeros take no memory.
 * This matters because the WAL preallocates its segments. The test controls how long a sync takes.
 */
@ThreadSafe
final class MemoryDisk extends FileTree<MemoryDisk.Content> {
  private static final int PAGE_BYTES = 16 << 10;

  /** How often a slow sync checks whether the disk is fast again. */
  private static final long POLL_NANOS = 5_000_000;

  private static final ByteBuffer ZEROS = ByteBuffer.allocate(PAGE_BYTES).asReadOnlyBuffer();

  // Written by the test's thread, read by lanes that sync.
  private volatile long syncNanos;
  private volatile boolean skipsDelays;

  /** Sets the duration of each sync, including those in progress. */
  void slowDown(long nanos) {
    syncNanos = nanos;
  }

  /**
   * Turns the simulated sync delay off or on. The delay is turned off so that a member can stop
   * without waiting for slow syncs.
   */
  void skipDelays(boolean skips) {
    skipsDelays = skips;
  }

  @Override
  protected Content newContent() {
    return new Content();
  }

  @Override
  protected DiskFile handle(String path, Content content) {
    return new OpenFile(content);
  }

  /** Enters the name, because the directory of an engine on the heap has no files. */
  @Override
  public synchronized void createDirectories(String path) {
    if (!path.isEmpty()) {
      names.putIfAbsent(path, new Content());
    }
  }

  @Override
  public void syncDirectory(String directory) {
    awaitSync();
  }

  @Override
  public long freeBytes() {
    return Runtime.getRuntime().maxMemory();
  }

  private void awaitSync() {
    long began = System.nanoTime();
    for (long left = syncNanos;
        left > 0 && !skipsDelays;
        left = syncNanos - (System.nanoTime() - began)) {
      LockSupport.parkNanos(Math.min(left, POLL_NANOS));
    }
  }

  /** The content of a file; a null page represents zeros. */
  static final class Content {
    private final List<byte @Nullable []> pages = new ArrayList<>();
    private long size;

    private synchronized int read(long at, ByteBuffer target) {
      if (at >= size) {
        return target.hasRemaining() ? -1 : 0;
      }
      int total = (int) Math.min(target.remaining(), size - at);
      for (int done = 0; done < total; ) {
        int from = (int) ((at + done) % PAGE_BYTES);
        int length = Math.min(total - done, PAGE_BYTES - from);
        byte[] page = pages.get((int) ((at + done) / PAGE_BYTES));
        if (page == null) {
          target.put(new byte[length]);
        } else {
          target.put(page, from, length);
        }
        done += length;
      }
      return total;
    }

    private synchronized void write(long at, ByteBuffer source) {
      resize(Math.max(size, at + source.remaining()));
      for (long next = at; source.hasRemaining(); ) {
        int number = (int) (next / PAGE_BYTES);
        int from = (int) (next % PAGE_BYTES);
        int length = Math.min(source.remaining(), PAGE_BYTES - from);
        byte[] page = pages.get(number);
        if (page == null && !isZero(source, length)) {
          page = new byte[PAGE_BYTES];
          pages.set(number, page);
        }
        if (page == null) {
          source.position(source.position() + length);
        } else {
          source.get(page, from, length);
        }
        next += length;
      }
    }

    private static boolean isZero(ByteBuffer source, int length) {
      return source.slice(source.position(), length).mismatch(ZEROS.slice(0, length)) < 0;
    }

    private synchronized void resize(long wanted) {
      int count = Math.toIntExact(Math.ceilDiv(wanted, (long) PAGE_BYTES));
      while (pages.size() > count) {
        pages.removeLast();
      }
      while (pages.size() < count) {
        pages.add(null);
      }
      int used = (int) (wanted % PAGE_BYTES);
      byte[] last = wanted < size && used > 0 ? pages.getLast() : null;
      if (last != null) {
        Arrays.fill(last, used, PAGE_BYTES, (byte) 0);
      }
      size = wanted;
    }

    private synchronized long size() {
      return size;
    }
  }

  private final class OpenFile implements DiskFile {
    private final Content content;

    private OpenFile(Content content) {
      this.content = content;
    }

    @Override
    public int read(long at, ByteBuffer target) {
      return content.read(at, target);
    }

    @Override
    public void write(long at, ByteBuffer source) {
      content.write(at, source);
    }

    @Override
    public void truncate(long size) {
      content.resize(size);
    }

    @Override
    public void sync() {
      awaitSync();
    }

    @Override
    public long size() {
      return content.size();
    }

    @Override
    public void close() {
      // There is nothing to release, because the file exists only on the heap.
    }
  }
}
