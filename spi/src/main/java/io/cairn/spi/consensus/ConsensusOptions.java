// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.consensus;

import java.util.List;

/**
 * The options of a consensus engine.
 *
 * @param clusterId the cluster ID, which is sent in handshakes and stored in files
 * @param memberId this member's ID
 * @param incarnation a random number drawn when the member's data directory was created
 * @param boot how many times the member has been started
 * @param bootstrap the changes that add the initial members of a new cluster; empty when the
 *     directory already has a log or the member joins a running cluster
 * @param heartbeatMillis the heartbeat interval, which is one tick
 * @param electionMillis how long a follower waits for a leader
 * @param preVote whether a candidate runs a pre-vote before it raises the term
 * @param requestTimeoutMillis how long a proposal or a read may wait
 * @param waitingBytesMax the maximum bytes of pending proposals (C6)
 * @param waitingProposalsMax the maximum number of pending proposals (C6)
 * @param snapshotBytesPerSecondMax the maximum rate at which a snapshot is sent to another member;
 *     0 for no limit
 * @param forceNewCluster whether an engine with a {@linkplain SharedLogPlugin shared log} creates a
 *     missing log from this member's state. Other engines are {@linkplain ForcibleConsensus forced}
 * @param initialElectionTickAdvance whether a member shortens its first election timeout to about
 *     two heartbeats if it can reach a majority. This is {@code --initial-election-tick-advance}
 */
public record ConsensusOptions(
    long clusterId,
    long memberId,
    long incarnation,
    long boot,
    List<ConfigurationChange> bootstrap,
    int heartbeatMillis,
    int electionMillis,
    boolean preVote,
    int requestTimeoutMillis,
    long waitingBytesMax,
    int waitingProposalsMax,
    long snapshotBytesPerSecondMax,
    boolean forceNewCluster,
    boolean initialElectionTickAdvance) {
  /** Copies the list. */
  public ConsensusOptions {
    bootstrap = List.copyOf(bootstrap);
  }
}
