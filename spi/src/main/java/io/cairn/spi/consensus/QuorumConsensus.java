// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.consensus;

import io.cairn.spi.environment.ThreadSafe;
import java.util.function.Predicate;

/**
 * An engine whose members each keep a log, and that takes part in replacing a slow leader and a
 * member that has lost its log.
 */
@ThreadSafe
public interface QuorumConsensus extends Consensus {
  /**
   * Reports that the messages of the leader of {@code term} reach this member too late. The call is
   * repeated while that lasts, and holds for an election timeout. The engine may replace the leader
   * if a majority of the voters distrust it, but not for fewer.
   */
  void distrustLeader(long term);

  /**
   * Registers a handler for the case that the engine learns from other members that this member has
   * {@linkplain ConsensusException#isLogLost lost its log}. Without a handler, the engine
   * terminates the process. Call this method before {@link #start} or {@link #fetchSnapshot}. If
   * {@code takesOver} returns true, the engine sends no further message, and the caller stops the
   * engine.
   *
   * @param takesOver the handler. It is called on a lane or within those methods, and must not
   *     block
   */
  void whenLogIsLost(Predicate<ConsensusException> takesOver);
}
