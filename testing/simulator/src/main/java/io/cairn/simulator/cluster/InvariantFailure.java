// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.cluster;

/** Thrown when an invariant of the cluster is violated. It ends the simulation. */
public final class InvariantFailure extends Error {
  private static final long serialVersionUID = 1L;

  private final String invariant;

  /**
   * Creates a failure from the invariant's name, such as {@code I1}, and a description of what was
   * observed.
   */
  public InvariantFailure(String invariant, String what) {
    super(invariant + ": " + what);
    this.invariant = invariant;
  }

  /** Creates a failure from the invariant's name, the observation, and the underlying exception. */
  public InvariantFailure(String invariant, String what, Throwable cause) {
    super(invariant + ": " + what + ": " + cause, cause);
    this.invariant = invariant;
  }

  /** The name of the invariant. */
  public String invariant() {
    return invariant;
  }

  /** Whether this is a liveness failure, as opposed to a safety failure. */
  public boolean isAboutProgress() {
    return invariant.startsWith("L");
  }
}
