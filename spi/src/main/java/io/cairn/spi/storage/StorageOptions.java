// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.storage;

import java.nio.file.Path;
import java.util.List;

/**
 * The options for opening an engine.
 *
 * @param directory an existing directory that belongs to the engine alone; engines without files
 *     ignore it
 * @param tables every table that will be used, in a fixed order (S12)
 * @param memoryBytesMax the memory for caches and write buffers together
 * @param nativeDirectory an existing directory where a backend may unpack native libraries, once
 * @param openFilesMax how many data files the engine may keep open, at least {@link
 *     #OPEN_FILES_MIN}. The limit excludes a few other files, such as the engine's lock file, its
 *     log and the file being written
 */
public record StorageOptions(
    Path directory,
    List<Table> tables,
    long memoryBytesMax,
    Path nativeDirectory,
    int openFilesMax) {

  /** The longest value that an engine must accept, in bytes (S1). */
  public static final int VALUE_BYTES_MAX = 1 << 30;

  /** The longest key that an engine must accept, in bytes (S1). */
  public static final int KEY_BYTES_MAX = 255;

  /** The lowest allowed limit on open files. Every engine can work within this limit. */
  public static final int OPEN_FILES_MIN = 32;

  private static final int OPEN_FILES_DEFAULT = 256;

  /** Copies the list of tables and validates {@code openFilesMax}. */
  public StorageOptions {
    tables = List.copyOf(tables);
    if (openFilesMax < OPEN_FILES_MIN) {
      throw new IllegalArgumentException(
          "expected at least " + OPEN_FILES_MIN + " open files, not '" + openFilesMax + "'");
    }
  }

  /**
   * Creates options with a limit of 256 open files. That limit suits a process with a single
   * engine.
   */
  public StorageOptions(
      Path directory, List<Table> tables, long memoryBytesMax, Path nativeDirectory) {
    this(directory, tables, memoryBytesMax, nativeDirectory, OPEN_FILES_DEFAULT);
  }
}
