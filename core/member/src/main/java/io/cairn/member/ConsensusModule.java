// SPDX-License-Identifier: Apache-2.0
package io.cairn.member;

import dagger.Lazy;
import dagger.Module;
import dagger.Provides;
import io.cairn.kernel.directory.MemberIdentity;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.ConsensusOptions;
import jakarta.inject.Singleton;

/** Provides the consensus engine, and chooses between a quorum and a shared log. */
@Module
interface ConsensusModule {
  @Provides
  @Singleton
  static Replication replication(
      ConsensusSource source, Lazy<QuorumReplication> quorum, Lazy<SharedLogReplication> shared) {
    return source.sharedLog().isPresent() ? shared.get() : quorum.get();
  }

  @Provides
  @Singleton
  static Consensus consensus(
      ConsensusSource source, MemberSettings settings, DataDirectory home, ForceOption force) {
    MemberIdentity self = home.identity();
    MemberSettings.Log log = settings.log();
    ConsensusOptions options =
        new ConsensusOptions(
            self.clusterId(),
            self.memberId(),
            self.incarnation(),
            self.boot(),
            home.firstEntries(),
            log.heartbeatMillis(),
            log.electionMillis(),
            log.preVote(),
            log.requestTimeoutMillis(),
            log.waitingBytesMax(),
            log.waitingProposalsMax(),
            log.snapshotBytesPerSecondMax(),
            force.isPending(),
            log.initialElectionTickAdvance());
    return source.factory().apply(options);
  }
}
