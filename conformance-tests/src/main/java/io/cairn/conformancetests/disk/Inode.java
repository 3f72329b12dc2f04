// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.disk;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A recorded file or directory, independent of its names. */
final class Inode {
  /** An image of a file is built in memory. */
  static final long BYTES_MAX = 1 << 30;

  final boolean isDirectory;
  final List<Change> changes = new ArrayList<>();
  boolean mapped;
  long size;

  /** The content after the first {@link #replayed} changes. Only mapped files need it. */
  private @Nullable FileContents current;

  private int replayed;

  Inode(boolean isDirectory) {
    this.isDirectory = isDirectory;
  }

  void write(SystemCall call, long at, byte[] data) {
    changes.add(new Change.Write(call, at, data));
    setSize(Math.max(size, at + data.length));
  }

  void resize(SystemCall call, long to, boolean mayShrink) {
    changes.add(new Change.Resize(call, to, mayShrink));
    setSize(mayShrink ? to : Math.max(size, to));
  }

  void sync(SystemCall call) {
    changes.forEach(change -> change.sync(call));
  }

  /** Records as writes the blocks that differ from what the recorded changes have left. */
  void writeDifferences(SystemCall call, long offset, List<byte[]> blocks) {
    FileContents known = current == null ? new FileContents() : current;
    changes.subList(replayed, changes.size()).forEach(known::take);
    current = known;
    replayed = changes.size();
    long at = offset;
    for (byte[] block : blocks) {
      if (at >= size) {
        break;
      }
      // A map shows zeros after the end of its file.
      byte[] inside = at + block.length > size ? Arrays.copyOf(block, (int) (size - at)) : block;
      if (!known.holds((int) at, inside)) {
        write(call, at, inside);
      }
      at += block.length;
    }
  }

  /** Syncs the size and the writes that touch a range. */
  void sync(SystemCall call, long offset, long length) {
    for (Change change : changes) {
      if (!(change instanceof Change.Write write)
          || (write.at < offset + length && offset < write.at + write.data.length)) {
        change.sync(call);
      }
    }
  }

  private void setSize(long bytes) {
    if (bytes > BYTES_MAX) {
      throw new UntraceableException("a file of more than 1 GiB");
    }
    size = bytes;
  }
}
