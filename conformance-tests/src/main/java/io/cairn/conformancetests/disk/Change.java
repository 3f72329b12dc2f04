// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.disk;

import org.jspecify.annotations.Nullable;

/**
 * A change to a file or to a directory. A sync covers the changes that completed before the sync
 * began. A change becomes durable when the first sync that covers it completes.
 */
abstract sealed class Change {
  final long begun;
  private final long ended;
  long durable = Long.MAX_VALUE;
  private boolean dropped;

  private Change(SystemCall call) {
    begun = call.begun();
    ended = call.ended();
  }

  final void sync(SystemCall call) {
    if (ended > call.begun() || dropped) {
      return;
    }
    if (call.result() < 0) {
      dropped = this instanceof Write;
    } else {
      durable = Math.min(durable, call.ended());
    }
  }

  /** Bytes written at an offset of a file. */
  static final class Write extends Change {
    final long at;
    final byte[] data;

    Write(SystemCall call, long at, byte[] data) {
      super(call);
      this.at = at;
      this.data = data;
    }
  }

  /** A change to a file's size. If the file grows, the new bytes are zeros. */
  static final class Resize extends Change {
    final long size;
    final boolean mayShrink;

    Resize(SystemCall call, long size, boolean mayShrink) {
      super(call);
      this.size = size;
      this.mayShrink = mayShrink;
    }
  }

  /** A directory change that adds or removes a name. A rename does both at once. */
  static final class Naming extends Change {
    final @Nullable String removed;
    final @Nullable String name;
    final Inode file;

    Naming(SystemCall call, @Nullable String removed, @Nullable String name, Inode file) {
      super(call);
      this.removed = removed;
      this.name = name;
      this.file = file;
    }
  }
}
