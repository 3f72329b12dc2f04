// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.runtime;

import io.cairn.consensusraft.identity.PeerIncarnationsFile;
import io.cairn.consensusraft.wal.Wal;
import io.cairn.consensusraft.wal.WalIdentity;
import io.cairn.spi.consensus.StoppedMember;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.ThreadSafe;
import java.io.IOException;
import java.util.Optional;

/**
 * Gives access to the Raft files of a stopped member, which are in {@link RaftConsensus#DIRECTORY}.
 */
@ThreadSafe
final class StoppedRaftMember implements StoppedMember {
  @Override
  public boolean hasMetOthers(Disk disk) throws IOException {
    return RaftConsensus.hasMetOthers(disk);
  }

  @Override
  public boolean hasLog(Disk disk) throws IOException {
    return Wal.exists(disk, RaftConsensus.DIRECTORY);
  }

  @Override
  public boolean ownsLogFile(String name) {
    return Wal.owns(name) || PeerIncarnationsFile.owns(name);
  }

  @Override
  public Optional<LogOwner> findLogOwner(Disk disk, String directory) throws IOException {
    return WalIdentity.find(disk, directory).map(id -> new LogOwner(id.clusterId(), id.memberId()));
  }
}
