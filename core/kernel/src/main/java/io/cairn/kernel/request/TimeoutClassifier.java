// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.request;

import io.cairn.spi.consensus.Configuration;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.Leadership;
import io.cairn.spi.consensus.SharedLogConsensus;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.spi.store.Reason.TimedOut;

/**
 * Determines the probable cause of a proposal's timeout. It checks whether the leader has failed or
 * a connection has broken since the proposal was made. Proposals have no timestamp, so a proposal's
 * age is assumed to equal the request timeout.
 */
@ThreadSafe
public final class TimeoutClassifier {
  private final MemberStatus memberStatus;
  private final Consensus consensus;
  private final PeerNetwork network;
  private final TimeSource time;
  private final long windowNanos;
  // The time at which a new leader was last reported. The apply lane writes this field, and a
  // thread reads it when a proposal times out.
  private volatile long leaderSinceNanos;

  /** Creates the classifier and subscribes it to leader changes. */
  public TimeoutClassifier(
      MemberStatus memberStatus,
      Consensus consensus,
      PeerNetwork network,
      TimeSource time,
      int requestTimeoutMillis) {
    this.memberStatus = memberStatus;
    this.consensus = consensus;
    this.network = network;
    this.time = time;
    this.windowNanos = requestTimeoutMillis * 1_000_000L;
    this.leaderSinceNanos = time.nanos() - 2 * windowNanos;
    memberStatus.listen(this::leadership);
  }

  private void leadership(Leadership leadership) {
    if (leadership.leader() != 0) {
      leaderSinceNanos = time.nanos();
    }
  }

  /** Returns the probable cause for a proposal that has just timed out. */
  TimedOut.Cause cause() {
    Leadership leadership = memberStatus.leadership();
    if (leadership.leader() == 0 || consensus instanceof SharedLogConsensus) {
      return TimedOut.Cause.NONE;
    }
    if (time.nanos() - leaderSinceNanos <= windowNanos) {
      return TimedOut.Cause.LEADER_FAILURE;
    }
    boolean connected =
        leadership.self() ? isConnectedToQuorum() : isConnected(leadership.leader());
    return connected ? TimedOut.Cause.NONE : TimedOut.Cause.CONNECTION_LOST;
  }

  private boolean isConnectedToQuorum() {
    Configuration configuration = consensus.status().configuration();
    long connected =
        configuration.voters().stream()
            .filter(voter -> voter == memberStatus.memberId() || isConnected(voter))
            .count();
    return connected > configuration.voters().size() / 2;
  }

  private boolean isConnected(long member) {
    return network.connectedNanos(member) >= windowNanos;
  }
}
