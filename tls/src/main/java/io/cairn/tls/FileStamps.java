// SPDX-License-Identifier: Apache-2.0
package io.cairn.tls;

import java.io.FileInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** Tells from the attributes of files whether there is a reason to compare their contents. */
final class FileStamps {
  /** Times can be as coarse as two seconds, so a second change need not show in the attributes. */
  static final int CHECKS_AFTER_CHANGE = 6;

  /** Contents are compared this often regardless, for a file system that does not keep times. */
  static final int CHECKS_PER_COMPARISON = 20;

  private Map<Path, Map<String, Object>> stamps = Map.of();
  private long unchangedChecks;

  /** Call this at each check, before the files are read. */
  boolean mayHaveChanged(Set<Path> files) {
    Map<Path, Map<String, Object>> current = new HashMap<>();
    try {
      for (Path file : files) {
        new FileInputStream(file.toFile()).close(); // This makes NFS refresh the attributes.
        // A program can restore the modification time, but not ctime.
        current.put(file, Files.readAttributes(file, "unix:ino,size,ctime"));
      }
    } catch (IOException | UnsupportedOperationException _) {
      unchangedChecks = 0;
      return true; // Reading the file reports what is wrong with it.
    }
    unchangedChecks = current.equals(stamps) ? unchangedChecks + 1 : 0;
    stamps = current;
    return unchangedChecks < CHECKS_AFTER_CHANGE || unchangedChecks % CHECKS_PER_COMPARISON == 0;
  }
}
