// SPDX-License-Identifier: Apache-2.0
package io.cairn.virtualtime;

import io.cairn.spi.store.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The content of a file: the bytes that readers see, the bytes on the medium, and the pending
 * writes. A crash may keep or lose each pending write.
 */
final class FileContent {
  /** A write at a file offset. If only the file size changes, {@code bytes} is empty. */
  record Write(long at, Bytes bytes, long sizeAfter) {
    boolean hasData() {
      return !bytes.equals(Bytes.of(new byte[bytes.length()]));
    }

    /** The offset after the last byte that is not zero. The log pads its writes with zeros. */
    long dataEnd() {
      int length = bytes.length();
      while (length > 0 && bytes.byteAt(length - 1) == 0) {
        length--;
      }
      return at + length;
    }
  }

  /**
   * A write that is not durable. Either it is waiting for a sync, or its sync has failed and the
   * write is permanently lost.
   */
  static final class Pending {
    final Write write;

    /**
     * The virtual time of the write, which may be in the future. A simulated task cannot be
     * suspended to wait for a sync. Instead, the task's own clock jumps ahead of the rest of the
     * simulation.
     */
    final long writtenAtNanos;

    boolean lost;

    /** The completion time of the sync that makes the write durable. */
    long durableAtNanos = Long.MAX_VALUE;

    /**
     * For an append, this is the end offset of the file's durable data at the time of the write.
     * For any other write, it is 0.
     */
    final long follows;

    Pending(Write write, long writtenAtNanos, long follows) {
      this.follows = follows;
      this.writtenAtNanos = writtenAtNanos;
      this.write = write;
    }
  }

  byte[] now = new byte[0];
  int size;
  byte[] durable = new byte[0];
  int durableSize;
  final List<Pending> pending = new ArrayList<>();

  /**
   * The offset at which the durable data ends. Writes that contain only zeros do not count as data.
   * Renaming the file resets the offset to 0.
   */
  private long dataEnd;

  /** See {@link VirtualDisk#coveredBytes}. */
  long coveredBytes;

  private static byte[] put(byte[] target, Write write) {
    int end = (int) Math.max(write.sizeAfter(), write.at() + write.bytes().length());
    byte[] result =
        end <= target.length ? target : Arrays.copyOf(target, Math.max(end, target.length * 2));
    write.bytes().copyTo(result, (int) write.at());
    return result;
  }

  void write(Write write, long nowNanos) {
    if (write.sizeAfter() < size) {
      // Truncated bytes must read as zeros if the file grows again.
      Arrays.fill(now, (int) write.sizeAfter(), size, (byte) 0);
    }
    now = put(now, write);
    size = (int) write.sizeAfter();
    pending.add(new Pending(write, nowNanos, write.at() >= dataEnd ? dataEnd : 0));
  }

  /**
   * Called when the file is renamed. The write-ahead log recycles old files by renaming them, so
   * the existing content is treated as stale.
   */
  void renamed() {
    dataEnd = 0;
    coveredBytes = 0;
  }

  void makeDurable(Write write) {
    if (write.sizeAfter() < durableSize) {
      Arrays.fill(durable, (int) write.sizeAfter(), durableSize, (byte) 0);
    }
    durable = put(durable, write);
    durableSize = (int) write.sizeAfter();
  }

  /**
   * Records a sync that completes at {@code nanos} and makes the pending writes durable. Writes
   * that were lost in an earlier failed sync stay lost.
   */
  void syncedAt(long nanos) {
    pending.removeIf(next -> next.lost);
    for (Pending next : pending) {
      next.durableAtNanos = Math.min(next.durableAtNanos, nanos);
    }
  }

  /** Marks each write as permanently durable if its sync has completed by {@code nowNanos}. */
  void settle(long nowNanos) {
    int durableWrites = 0;
    for (Pending next : pending) {
      if (next.lost || next.durableAtNanos > nowNanos) {
        break;
      }
      makeDurable(next.write);
      if (next.write.hasData()) {
        dataEnd = Math.max(dataEnd, next.write.dataEnd());
        coveredBytes = Math.max(coveredBytes, next.follows);
      }
      durableWrites++;
    }
    pending.subList(0, durableWrites).clear();
  }

  boolean isBeingSynced() {
    return !pending.isEmpty() && pending.getFirst().durableAtNanos != Long.MAX_VALUE;
  }
}
