// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.availability;

import static io.cairn.kernel.availability.Ticks.DOUBT;
import static io.cairn.kernel.availability.Ticks.ELECTION;
import static io.cairn.kernel.availability.Ticks.LASTING;
import static io.cairn.kernel.availability.Ticks.PROMPT;

import io.cairn.kernel.peer.PeerCalls;
import io.cairn.kernel.peer.PeerPoll;
import io.cairn.kernel.peer.PeerPoll.Status;
import io.cairn.kernel.peer.PeerRequest;
import io.cairn.kernel.peer.PeerResponse.Serving;
import io.cairn.kernel.request.ServiceContext;
import io.cairn.spi.consensus.Leadership;
import io.cairn.spi.environment.OnLane;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/** Asks the other voters whether they serve, while this member doubts that it does. */
@OnLane("availability")
final class PeerReports {
  /** Stands for any other response, which shows only that the voter can be reached. */
  private static final Serving UNKNOWN = new Serving(false, false, false, 0);

  private final long self;
  private final PeerPoll poll;

  private List<Long> voters = List.of();
  private long now;
  private long servingTicks;

  /** A voter that serves promptly, or 0. */
  private long serving;

  PeerReports(ServiceContext context, PeerCalls calls, Executor lane) {
    this.self = context.options().memberId();
    long timeoutNanos = Ticks.toNanos(2 * LASTING, context);
    this.poll = new PeerPoll(calls, new PeerRequest.Serving(), timeoutNanos, () -> now, lane);
  }

  /** Requests overlap, so reports keep arriving on a slow link, and cease on a broken one. */
  void tick(List<Long> currentVoters, boolean asks) {
    now++;
    voters = currentVoters;
    poll.retain(voters);
    serving = find(report -> isFresh(report) && said(report).isPrompt());
    servingTicks = serving != 0 ? servingTicks + 1 : 0;
    if (asks) {
      var _ = poll.askAll(voters.stream().filter(voter -> voter != self).toList());
    }
  }

  /** For how long some voter has served promptly. */
  long servingTicks() {
    return servingTicks;
  }

  /** Whether no voter serves, and those that respond in time are no majority with this member. */
  boolean isAlone() {
    return servingTicks == 0 && !isMajority(this::isFresh);
  }

  boolean isMajorityPrompt() {
    return isMajority(this::isQuick);
  }

  /** Whether messages that wait behind no entries get through the leader's links promptly. */
  boolean isLeaderPrompt(Leadership leadership) {
    return leadership.self() ? isMajorityPrompt() : says(leadership.leader(), this::isQuick);
  }

  /** Returns a voter that serves promptly, or else one that offers to lead, or 0. */
  long findSuccessor() {
    return serving != 0 ? serving : find(report -> isNew(report) && said(report).offersToLead());
  }

  /** Whether a renewal would succeed. It takes the same connections as these reports. */
  boolean showRenewals(Leadership leadership) {
    return leadership.self()
        ? isMajority(report -> isNew(report) && said(report).vouchedTerm() == leadership.term())
        : says(leadership.leader(), report -> isNew(report) && said(report).renews());
  }

  /** Whether the report has just arrived, however long it took. */
  private boolean isNew(Status report) {
    return now - report.heardAt() <= DOUBT;
  }

  private boolean isQuick(Status report) {
    return now - report.askedAt() <= PROMPT;
  }

  private boolean isFresh(Status report) {
    return now - report.askedAt() <= ELECTION;
  }

  private static Serving said(Status report) {
    return report.response() instanceof Serving content ? content : UNKNOWN;
  }

  private long find(Predicate<Status> condition) {
    return voters.stream().filter(voter -> says(voter, condition)).findFirst().orElse(0L);
  }

  private boolean isMajority(Predicate<Status> condition) {
    long agreeing = voters.stream().filter(id -> id == self || says(id, condition)).count();
    return agreeing > voters.size() / 2;
  }

  private boolean says(long voter, Predicate<Status> condition) {
    return poll.find(voter).filter(condition).isPresent();
  }
}
