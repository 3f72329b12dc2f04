// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.virtual;

import io.cairn.kernel.index.KeyIndex;
import io.cairn.kernel.state.StateStore;

/** Stores for tests that need a state but do not depend on its content. */
public final class Stores {
  private Stores() {}

  /** Returns an empty store. */
  public static StateStore empty() {
    return new StateStore(new CrashingEngine(), new KeyIndex());
  }
}
