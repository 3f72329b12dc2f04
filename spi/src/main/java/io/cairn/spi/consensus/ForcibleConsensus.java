// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.consensus;

import io.cairn.spi.environment.ThreadSafe;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * An engine that lets one member continue after the majority is lost. The server decides whether
 * the member may, and refuses {@code --force-new-cluster} for other engines that need a majority.
 *
 * <p><b>Threads.</b> Any. <b>Blocking.</b> {@link #readLog} reads the disk. <b>Failure.</b> {@link
 * ConsensusException} if the log cannot be read.
 */
@ThreadSafe
public interface ForcibleConsensus extends Consensus {
  /** The place of an entry in the log. Of two logs, the one with the greater end is newer. */
  record Position(long term, long index) implements Comparable<Position> {
    private static final Comparator<Position> ORDER =
        Comparator.comparingLong(Position::term).thenComparingLong(Position::index);

    @Override
    public int compareTo(Position other) {
      return ORDER.compare(this, other);
    }
  }

  /**
   * The log of a member that has not started.
   *
   * @param committed the changes after the applied entry that are known to be committed
   * @param uncommitted the later changes
   * @param incarnations the data directories of the members, by member id, as far as they are known
   * @param isRejected whether a peer has refused the data directory as an older copy, or its member
   *     as removed
   */
  record StoredLog(
      Position end,
      List<ConfigurationChange> committed,
      List<ConfigurationChange> uncommitted,
      Map<Long, Long> incarnations,
      boolean isRejected) {}

  /** Reads the log of a state machine that is at {@code applied}. Call it before the start. */
  StoredLog readLog(AppliedPoint applied);

  /**
   * Makes {@link #start} append {@code changes} in a new term, and take the whole log for
   * committed. The changes must leave this member as the only one.
   */
  void force(List<ConfigurationChange> changes);

  /** The last entry in the log of a member that has started. */
  Position logEnd();
}
