// SPDX-License-Identifier: Apache-2.0
package io.cairn.member;

import java.io.IOException;

/** Restores what a new cluster begins with. Only one of the initial members has this task. */
@FunctionalInterface
public interface FirstState {
  /**
   * Fills the data directory with a cluster of one member. It is called when no initial member has
   * data, and before any of them founds the cluster. It may block.
   *
   * @throws StartRefusal if the cluster must not begin
   */
  void restore() throws IOException;
}
