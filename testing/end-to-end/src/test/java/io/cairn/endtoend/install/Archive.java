// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.install;

import io.cairn.endtoend.Namespaces;
import io.cairn.endtoend.ServerProcess;
import java.nio.file.Path;
import java.util.Objects;

/** The unpacked archive, as the build leaves it. */
final class Archive {
  private Archive() {}

  /** Its folder; skips the test where no folder can be made another root. */
  static Path home() throws Exception {
    Namespaces.assumePermitted();
    return Objects.requireNonNull(
        Objects.requireNonNull(ServerProcess.launcher().getParent()).getParent());
  }
}
