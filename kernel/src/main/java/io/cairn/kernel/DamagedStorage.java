// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.ConsensusStatus;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.spi.storage.StorageException;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/**
 * Takes a member out of service after it has read a damaged record, if the cluster can do without
 * it.
 *
 * <p>The member stops if the other connected voters are a majority, or if no majority is needed. It
 * stops through an exception on a lane, as after any failure of the engine. Otherwise it keeps
 * running to preserve the majority, and only transfers leadership, so that clients of the other
 * members are not served by it.
 */
@ThreadSafe
final class DamagedStorage implements Consumer<StorageException.Damaged> {
  private final long self;
  private final Consensus consensus;
  private final PeerNetwork network;
  private final Lane lane;
  private final EventLog log;

  DamagedStorage(long self, Consensus consensus, PeerNetwork network, Lane lane, EventLog log) {
    this.self = self;
    this.consensus = consensus;
    this.network = network;
    this.lane = lane;
    this.log = log;
  }

  @Override
  public void accept(StorageException.Damaged damaged) {
    ConsensusStatus status = consensus.status();
    List<Long> voters = status.configuration().voters();
    List<Long> others =
        voters.stream()
            .filter(voter -> voter != self)
            .filter(voter -> network.connectedNanos(voter) != PeerNetwork.DISCONNECTED)
            .toList();
    if (!consensus.needsMajority() || others.size() > voters.size() / 2) {
      lane.execute(() -> {
        throw damaged;
      });
      return;
    }
    log.error(
        "the storage of this member is damaged; it keeps running because the cluster has no"
            + " majority without it; replace it when the other members are connected",
        field("error", String.valueOf(damaged.getMessage())));
    if (status.leadership().self()) {
      others.stream()
          .max(Comparator.comparingLong(consensus::acknowledgedIndex))
          .ifPresent(consensus::transferLeadership);
    }
  }
}
