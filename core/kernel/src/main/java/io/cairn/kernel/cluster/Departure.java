// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

/** How a member has ceased to belong to its cluster. */
public enum Departure {
  /** An operator has removed it, or it has asked to be replaced. */
  REMOVED,
  /** Another member has taken over, with all that this member had committed. */
  SUPERSEDED,
  /** Another member has taken over, but lacks entries that this member has committed. */
  FORKED
}
