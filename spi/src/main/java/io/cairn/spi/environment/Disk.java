// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.environment;

import java.io.IOException;
import java.util.List;

/**
 * A member's directory tree (X5, X6). Paths are relative, with {@code /} between names.
 *
 * <p><b>Threads.</b> Any thread may call these methods, but it must never be interrupted: an
 * interrupt closes the file for all threads. <b>Blocking.</b> Every method may block.
 * <b>Failure.</b> {@link IOException}, whose message names the path.
 */
@ThreadSafe
public interface Disk {
  /** Opens an existing file for reading and writing. */
  DiskFile open(String path) throws IOException;

  /** Creates a file that does not exist yet. */
  DiskFile create(String path) throws IOException;

  /** Whether a file or directory exists at {@code path}. */
  boolean exists(String path) throws IOException;

  /** Renames a file, replacing any existing file with the new name. */
  void rename(String from, String to) throws IOException;

  /** Removes a file or an empty directory. A missing path is not an error. */
  void remove(String path) throws IOException;

  /** Creates a directory and any missing parents. An existing directory is not an error. */
  void createDirectories(String path) throws IOException;

  /** The names in a directory, sorted; empty if there is no such directory. */
  List<String> list(String directory) throws IOException;

  /** Makes the directory's entries durable. */
  void syncDirectory(String directory) throws IOException;

  /**
   * Advises the system to cache a file in pages of the smallest size, because neighbouring pages
   * will be synced concurrently. The advice changes no content, and the default ignores it.
   */
  default void cacheInSmallPages(String path) throws IOException {}

  /** The number of bytes that can still be written. */
  long freeBytes() throws IOException;
}
