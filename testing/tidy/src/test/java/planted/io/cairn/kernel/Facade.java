// SPDX-License-Identifier: Apache-2.0
package planted.io.cairn.kernel;

import io.cairn.cli.Cairnutl;
import io.cairn.tidy.Breaks;
import planted.io.cairn.backendleaky.LeakyBackend;

/** Has a cyclic dependency with a plugin, and knows the command-line tool. */
public final class Facade {
  @Breaks("ONLY_ASSEMBLERS_NAME_PLUGINS")
  boolean names(Object backend) {
    return backend instanceof LeakyBackend;
  }

  @Breaks("FLOORS_DEPEND_DOWNWARD")
  boolean isTool(Object program) {
    return program instanceof Cairnutl;
  }
}
