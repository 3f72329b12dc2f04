// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.disk;

import java.util.ArrayList;
import java.util.List;

/** A recorded file or directory, independent of its names. */
final class Inode {
  final boolean isDirectory;
  final List<Change> changes = new ArrayList<>();
  boolean mapped;
  long size;

  Inode(boolean isDirectory) {
    this.isDirectory = isDirectory;
  }

  void write(SystemCall call, long at, byte[] data) {
    changes.add(new Change.Write(call, at, data));
    size = Math.max(size, at + data.length);
  }

  void resize(SystemCall call, long to, boolean mayShrink) {
    changes.add(new Change.Resize(call, to, mayShrink));
    size = mayShrink ? to : Math.max(size, to);
  }

  void sync(SystemCall call) {
    changes.forEach(change -> change.sync(call));
  }
}
