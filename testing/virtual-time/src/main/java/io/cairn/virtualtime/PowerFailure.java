// SPDX-License-Identifier: Apache-2.0
package io.cairn.virtualtime;

import static io.cairn.virtualtime.VirtualDisk.SECTOR;

import io.cairn.spi.store.Bytes;
import java.util.function.IntUnaryOperator;

/**
 * The effect of one power failure on data that is not durable. One of the following survives:
 * everything, nothing, a random subset of the writes, random sectors of each write, or a prefix of
 * each write. The same choice applies to all files.
 */
final class PowerFailure {
  private static final int ALL = 0;
  private static final int HALF = 2;
  private static final int TORN = 3;
  private static final int TORN_IN_ORDER = 4;

  /** Draws a number below its argument. */
  private final IntUnaryOperator below;

  private final int mode;
  private long tornWrites;

  private PowerFailure(IntUnaryOperator below, int mode) {
    this.below = below;
    this.mode = mode;
  }

  /** A power failure between two disk operations. */
  static PowerFailure atRest(IntUnaryOperator below) {
    return new PowerFailure(below, below.applyAsInt(TORN_IN_ORDER + 1));
  }

  /** A power failure in the middle of a disk operation, which tears writes. */
  static PowerFailure withinAnOperation(IntUnaryOperator below) {
    return new PowerFailure(
        below, below.applyAsInt(3) == 0 ? below.applyAsInt(TORN) : TORN + below.applyAsInt(2));
  }

  /**
   * Decides whether the next unsynced operation survives the power failure, at least in part. The
   * operation is a write or a directory change.
   */
  boolean spares() {
    return mode == ALL || mode >= TORN || (mode == HALF && below.applyAsInt(2) == 0);
  }

  /** Returns the part of a surviving write that reached the disk. */
  FileContent.Write leavesOf(FileContent.Write write, FileContent content) {
    return mode >= TORN ? torn(write, content) : write;
  }

  /** The number of torn writes. A write is torn if only some of its sectors survived. */
  long tornWrites() {
    return tornWrites;
  }

  /**
   * Returns a torn copy of the write. Either random sectors or the last sectors are left unwritten.
   */
  private FileContent.Write torn(FileContent.Write write, FileContent content) {
    byte[] bytes = write.bytes().toByteArray();
    long first = write.at() / SECTOR;
    long last = (write.at() + bytes.length - 1) / SECTOR;
    int kept = 0;
    long from =
        mode == TORN_IN_ORDER
            ? first + below.applyAsInt((int) Math.max(1, last - first + 2))
            : first;
    for (long sector = first; sector <= last && bytes.length > 0; sector++) {
      if (mode == TORN_IN_ORDER ? sector >= from : below.applyAsInt(2) == 0) {
        int begin = (int) Math.max(0, sector * SECTOR - write.at());
        int end = (int) Math.min(bytes.length, (sector + 1) * SECTOR - write.at());
        for (int i = begin; i < end; i++) {
          long at = write.at() + i;
          bytes[i] = at < content.durable.length ? content.durable[(int) at] : 0;
        }
      } else {
        kept++;
      }
    }
    if (kept > 0 && kept <= last - first) {
      tornWrites++;
    }
    return new FileContent.Write(write.at(), Bytes.of(bytes), write.sizeAfter());
  }
}
