// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.log;

import io.cairn.consensusraft.core.Effects.Persist;
import io.cairn.consensusraft.core.HardState;
import io.cairn.consensusraft.core.SnapshotPoint;
import io.cairn.consensusraft.wal.RecoveredLog;
import io.cairn.consensusraft.wal.Wal;
import io.cairn.consensusraft.wal.WalIdentity;
import io.cairn.consensusraft.wal.WalOptions;
import io.cairn.spi.consensus.ConsensusException;
import io.cairn.spi.consensus.ConsensusOptions;
import io.cairn.spi.environment.ActsAs;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.OnLane;
import java.io.IOException;
import java.util.List;

/**
 * The log of a member that fetches a snapshot without running Raft. The snapshot is recorded in the
 * same way as a snapshot that a leader pushes to a follower.
 */
@OnLane("raft")
public final class FetchLog {
  private final Wal wal;
  private final RecoveredLog found;

  private FetchLog(Wal wal) {
    this.wal = wal;
    this.found = wal.recovered();
  }

  /**
   * Opens the log without loading its entries.
   *
   * @param committed an index that is known to be committed; the log must extend at least to this
   *     index
   */
  public static FetchLog open(
      ConsensusOptions options,
      WalOptions walOptions,
      Disk disk,
      Lane background,
      EventLog events,
      long committed) {
    WalIdentity identity =
        new WalIdentity(options.clusterId(), options.memberId(), options.incarnation());
    try {
      Wal wal = Wal.open(disk, walOptions, identity, background, events, Long.MAX_VALUE, 0);
      try {
        LogOpening.requireCommitted(wal.recovered(), committed);
      } catch (ConsensusException e) {
        wal.close();
        throw e;
      }
      return new FetchLog(wal);
    } catch (IOException e) {
      throw LogOpening.failure("cannot open the log", e);
    }
  }

  /** The content of the log when it was opened. */
  public RecoveredLog found() {
    return found;
  }

  /**
   * Durably records that the log continues after {@code point}. Do not call this method again after
   * it has succeeded.
   *
   * @param leaderTerm the term of the leader that sent the snapshot
   * @return false if the snapshot ends before the log begins; nothing is written then
   */
  @ActsAs("log")
  public boolean adopt(SnapshotPoint point, long leaderTerm) throws IOException {
    if (point.index() < found.cutIndex()) {
      return false;
    }
    HardState old = found.hardState();
    long commit = Math.max(old.commit(), point.index());
    // A follower assumes that its leader has every committed entry. A leader from an older term
    // might lack entries that this snapshot covers. So adopt the sender's term if it is newer,
    // which makes this member reject such leaders.
    HardState promised =
        leaderTerm > old.term()
            ? new HardState(leaderTerm, 0, commit)
            : new HardState(old.term(), old.vote(), commit);
    // If the log contains the snapshot's last entry, keep the entries after it, because a majority
    // may rely on them. Otherwise discard those entries: they conflict with a committed entry and
    // can never be committed.
    boolean continues =
        point.index() <= found.lastIndex() && wal.termAt(point.index()) == point.term();
    wal.append(new Persist(0, promised, continues ? null : point, 0, List.of()));
    wal.sync();
    wal.seal(commit);
    return true;
  }

  /** Closes the log's files. */
  @ActsAs("log")
  public void close() throws IOException {
    wal.close();
  }
}
