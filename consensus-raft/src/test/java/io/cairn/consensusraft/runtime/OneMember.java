// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.runtime;

import io.cairn.consensusraft.log.LogCompactor;
import io.cairn.consensusraft.wal.WalOptions;
import io.cairn.spi.consensus.ConsensusOptions;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.virtualtime.VirtualDisk;
import io.cairn.virtualtime.VirtualLog;
import io.cairn.virtualtime.VirtualTime;
import io.cairn.virtualtime.ZeroRng;

/** One member with small segments; the test advances time by hand and nothing is random. */
final class OneMember {
  static final WalOptions LOG = new WalOptions("member/wal", 16384, 2);

  private OneMember() {}

  static RaftConsensus of(
      ConsensusOptions options, VirtualDisk disk, VirtualTime lanes, PeerNetwork network) {
    return of(options, LogCompactor.Kept.STANDARD, disk, lanes, network);
  }

  static RaftConsensus of(
      ConsensusOptions options,
      LogCompactor.Kept kept,
      VirtualDisk disk,
      VirtualTime lanes,
      PeerNetwork network) {
    return new RaftConsensus(
        options,
        RaftSizes.STANDARD.with(LOG, kept),
        disk,
        lanes,
        lanes,
        new ZeroRng(),
        VirtualLog.SILENT,
        (what, cause) -> {
          throw new AssertionError(what, cause);
        },
        network);
  }
}
