// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import io.cairn.conformancetests.internal.Scratch;
import java.nio.file.Path;

/** Temporary directories, which are deleted with their content when the JVM exits. */
public final class TemporaryFolders {
  private TemporaryFolders() {}

  /** Creates a temporary directory inside {@code java.io.tmpdir}. */
  public static Path create(String prefix) {
    return Scratch.create(prefix);
  }

  /** Creates a temporary directory inside the directory {@code place}. */
  public static Path createIn(Path place, String prefix) {
    return Scratch.createIn(place, prefix);
  }

  /** Deletes a directory recursively. The directory must not be in use. */
  public static void delete(Path directory) {
    Scratch.delete(directory);
  }
}
