// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.consensus;

import io.cairn.spi.environment.Rng;

/**
 * The environment in which a shared service, such as a database, is simulated. All members of a
 * cluster use the same service.
 */
public interface SharedSurroundings {
  /** Runs a task after a virtual delay, outside of any member's process. */
  void after(long delayNanos, Runnable task);

  /** Creates a random number generator for the simulated service. */
  Rng newRng();

  /** Whether a member can reach the service. */
  boolean reaches(long member);

  /** Whether the service should currently inject random faults. */
  boolean hasFaults();
}
