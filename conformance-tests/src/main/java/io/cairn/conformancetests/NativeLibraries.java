// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import java.nio.file.Path;

/**
 * The JVM's single directory for native libraries. A library stays loaded until the JVM exits, so
 * it cannot be stored in the directory of a single test.
 */
public final class NativeLibraries {
  private static final Path DIRECTORY = TemporaryFolders.create("cairn-natives");

  private NativeLibraries() {}

  /** Returns the directory for native libraries. It is deleted when the JVM exits. */
  public static Path directory() {
    return DIRECTORY;
  }
}
