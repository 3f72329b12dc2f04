// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.parts;

import io.cairn.spi.environment.OnLane;

/**
 * An optional interface of a {@link io.cairn.spi.consensus.Consensus}, which reports the location
 * of its log. Without it the log is never damaged.
 */
@OnLane("simulation")
public interface KnownLog {
  /** The directory of the log's files on the member's disk; always the same. */
  String logDirectory();

  /**
   * The index after which the log begins.
   *
   * @deprecated {@link io.cairn.spi.consensus.Consensus#truncatedIndex} replaces it
   */
  @Deprecated
  default long cutIndex() {
    return 0;
  }
}
