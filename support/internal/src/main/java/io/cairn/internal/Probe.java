// SPDX-License-Identifier: Apache-2.0
package io.cairn.internal;

import io.cairn.spi.environment.ThreadSafe;

/** A fail point: lets tests take branches that are legal but rarely taken. */
@ThreadSafe
@FunctionalInterface
public interface Probe {
  /** The probe used in production. It never triggers. */
  Probe NONE = site -> false;

  /** Whether the code at {@code site} should take its rare but legal path this time. */
  boolean hit(String site);
}
