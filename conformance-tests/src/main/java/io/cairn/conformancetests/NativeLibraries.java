// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import java.nio.file.Path;

/**
 * The directory for native libraries, shared by all tests in this JVM. A library stays loaded until
 * the JVM exits, so its file must outlive any single test's directory.
 */
public final class NativeLibraries {
  private static final Path DIRECTORY = TemporaryFolders.create("cairn-natives");

  private NativeLibraries() {}

  /** Returns the directory for native libraries. It is deleted when the JVM exits. */
  public static Path directory() {
    return DIRECTORY;
  }
}
