// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.disk;

import java.util.Arrays;
import java.util.BitSet;
import java.util.SplittableRandom;

/** The content of a file, built by replaying its changes. */
final class FileContents {
  private static final int SECTOR_BYTES = 512;

  private byte[] bytes = new byte[1 << 16];
  private int size;
  private final BitSet written = new BitSet();
  private int settled;

  /** Applies a change that is on the disk. The file then has no gap before its end. */
  void takeDurable(Change change) {
    take(change);
    written.set(Math.min(settled, size), size);
    settled = size;
  }

  /** Whether the file has these bytes at this offset. */
  boolean holds(int at, byte[] data) {
    return at + data.length <= size
        && Arrays.equals(bytes, at, at + data.length, data, 0, data.length);
  }

  void take(Change change) {
    switch (change) {
      case Change.Write write -> put(write.at, write.data, 0, write.data.length);
      case Change.Resize resize -> {
        int to = (int) (resize.mayShrink ? resize.size : Math.max(size, resize.size));
        grow(to);
        if (to < size) {
          Arrays.fill(bytes, to, size, (byte) 0);
        }
        written.set(Math.min(size, to), to);
        size = to;
      }
      case Change.Naming _ ->
          throw new IllegalStateException("expected a file change, but found a directory change");
    }
  }

  /**
   * Applies a torn write: only a random subset of its sectors is written. The file may grow even if
   * no sector is written. Changes other than writes are ignored.
   */
  void takeTorn(Change change, SplittableRandom random) {
    if (!(change instanceof Change.Write write)) {
      return;
    }
    if (random.nextBoolean()) {
      put(write.at + write.data.length, write.data, 0, 0);
    }
    for (int from = 0; from < write.data.length; ) {
      // Sector boundaries are relative to the file, not to the write.
      int length = (int) (SECTOR_BYTES - (write.at + from) % SECTOR_BYTES);
      int to = Math.min(write.data.length, from + length);
      if (random.nextBoolean()) {
        put(write.at, write.data, from, to);
      }
      from = to;
    }
  }

  private void put(long at, byte[] data, int from, int to) {
    int end = Math.toIntExact(at + to);
    grow(end);
    System.arraycopy(data, from, bytes, (int) at + from, to - from);
    written.set((int) at + from, end);
    size = Math.max(size, end);
  }

  private void grow(int to) {
    if (to > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.max(to, 2 * bytes.length));
    }
  }

  byte[] bytesBeforeGap() {
    return Arrays.copyOf(bytes, Math.min(size, written.nextClearBit(0)));
  }

  byte[] bytes() {
    return Arrays.copyOf(bytes, size);
  }
}
