// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.install;

import io.cairn.endtoend.Namespaces;
import io.cairn.endtoend.ServerProcess;
import java.nio.file.Path;
import java.util.Objects;

/** The unpacked archive that the build produces. */
final class Archive {
  private Archive() {}

  /**
   * Returns the archive's directory. Skips the test if changing the root directory is not
   * permitted.
   */
  static Path home() throws Exception {
    Namespaces.assumePermitted();
    return Objects.requireNonNull(
        Objects.requireNonNull(ServerProcess.launcher().getParent()).getParent());
  }
}
