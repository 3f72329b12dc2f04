// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.environment;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The content of a file: the bytes that readers see, the bytes on the medium, and the pending
 * writes. A crash may keep or lose each pending write.
 */
@OnLane("simulation")
final class FileContent {
  /** A write at a file offset. If only the file size changes, {@code bytes} is empty. */
  record Write(long at, Bytes bytes, long sizeAfter) {
    boolean hasData() {
      return !bytes.equals(Bytes.of(new byte[bytes.length()]));
    }
  }

  /** A write that may still be lost, or that a failed sync has lost permanently. */
  static final class Pending {
    final Write write;

    /**
     * The virtual time of the write, which may be in the future. A simulated task is never
     * interrupted, so when it waits for a sync, its clock moves ahead of the rest of the
     * simulation.
     */
    final long writtenAtNanos;

    boolean lost;

    /** The completion time of the sync that makes the write durable. */
    long durableAtNanos = Long.MAX_VALUE;

    /** For an append, the end offset of the durable data at the time of the write; otherwise 0. */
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
   * The end offset of the durable data, ignoring zeros and data written before the file was last
   * renamed.
   */
  private long dataEnd;

  /** See {@link SimulatedDisk#coveredBytes}. */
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

  /** Treats the current content as stale. A log renames a file in order to recycle it. */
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
   * Records a sync, which makes all writes durable except those that an earlier failed sync has
   * lost.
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
        dataEnd = Math.max(dataEnd, next.write.at() + next.write.bytes().length());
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
