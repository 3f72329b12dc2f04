// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.engine;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.spi.consensus.Configuration;
import io.cairn.spi.consensus.Leadership;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.spi.store.Bytes;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds out whether the voters can reach the leader. They forward lease renewals over the peer
 * network, so a leader that reaches only the database would let their clients' leases expire.
 *
 * <p>Each voter regularly tells the others whether it is cut off from the leader. A report also
 * proves that its sender reaches its receiver. A voter takes over if more voters reach it than the
 * leader. That number grows with each takeover, so a lasting partition does not move the leadership
 * back and forth. A voter that sends no report is assumed to reach the leader.
 */
@OnLane("journal")
final class Reachability {
  /** A report is the term, followed by 1 if the sender is cut off and 0 otherwise. */
  static final int REPORT_BYTES = Long.BYTES + 1;

  private record Report(long term, boolean isCutOff, long receivedNanos) {}

  private final long self;
  private final Attendance attendance;
  private final JournalConsensus.Environment environment;
  private final long electionNanos;

  // The latest report of each voter. The network's lanes add reports; the journal lane drops them.
  private final Map<Long, Report> reports = new ConcurrentHashMap<>();

  private long term;
  private long reachedNanos;
  private long reportedNanos;
  private boolean isBetterPlaced;

  // Written by the journal lane, and read by health checks on any thread.
  private volatile boolean isCutOff;

  Reachability(
      long self,
      Attendance attendance,
      JournalConsensus.Environment environment,
      long electionNanos) {
    this.self = self;
    this.attendance = attendance;
    this.environment = environment;
    this.electionNanos = electionNanos;
    this.reachedNanos = environment.time().nanos();
    this.reportedNanos = reachedNanos;
  }

  @OnLane("any")
  void received(long from, Bytes report) {
    ByteBuffer in = report.asByteBuffer();
    reports.put(from, new Report(in.getLong(), in.get() != 0, environment.time().nanos()));
  }

  /** Runs once per heartbeat interval. */
  void tick(Leadership leadership, Configuration members, long nowNanos) {
    List<Long> others =
        members.voters().stream()
            .filter(voter -> voter != self && attendance.silentNanos(voter) <= electionNanos)
            .toList();
    long leader = leadership.leader();
    if (leadership.term() != term
        || !members.isVoter(self)
        || !others.contains(leader)
        || environment.network().connectedNanos(leader) != PeerNetwork.DISCONNECTED) {
      term = leadership.term();
      reachedNanos = nowNanos;
    }
    boolean wasCutOff = isCutOff;
    isCutOff = nowNanos - reachedNanos > 2 * electionNanos;
    if (isCutOff && !wasCutOff) {
      environment
          .log()
          .warn(
              "this member cannot reach the leader, so it cannot renew leases and is not ready;"
                  + " check the network and the leader's --initial-advertise-peer-urls",
              field("leader-member-id", Long.toHexString(leader)));
    }
    if (members.isVoter(self) && nowNanos - reportedNanos >= electionNanos / 3) {
      reportedNanos = nowNanos;
      reportTo(others);
    }
    reports.keySet().retainAll(others);
    reports
        .values()
        .removeIf(each -> each.term != term || nowNanos - each.receivedNanos > electionNanos);
    long cutOff = reports.values().stream().filter(Report::isCutOff).count() + (isCutOff ? 1 : 0);
    isBetterPlaced = reports.size() > others.size() - cutOff;
  }

  /** Whether more voters reach this member than the leader of {@code leaderTerm}. */
  boolean isBetterPlaced(long leaderTerm) {
    return isBetterPlaced && leaderTerm == term;
  }

  /** Whether this voter has had no connection to a running leader for two election timeouts. */
  @OnLane("any")
  boolean isCutOff() {
    return isCutOff;
  }

  private void reportTo(List<Long> voters) {
    Bytes report =
        Bytes.of(
            ByteBuffer.allocate(REPORT_BYTES).putLong(term).put((byte) (isCutOff ? 1 : 0)).array());
    voters.forEach(
        voter -> environment.network().send(voter, PeerNetwork.Channel.CONSENSUS, report));
  }
}
