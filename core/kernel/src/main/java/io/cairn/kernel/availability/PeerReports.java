// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.availability;

import static io.cairn.kernel.availability.Ticks.DOUBT;
import static io.cairn.kernel.availability.Ticks.ELECTION;
import static io.cairn.kernel.availability.Ticks.LASTING;
import static io.cairn.kernel.availability.Ticks.PROMPT;

import io.cairn.kernel.peer.PeerCalls;
import io.cairn.kernel.peer.PeerRequest;
import io.cairn.kernel.peer.PeerResponse.Serving;
import io.cairn.kernel.request.ServiceContext;
import io.cairn.spi.consensus.Leadership;
import io.cairn.spi.environment.OnLane;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/** Asks the other voters whether they serve, while this member doubts that it does. */
@OnLane("availability")
final class PeerReports {
  /** Stands for any other response, which shows only that the voter can be reached. */
  private static final Serving UNKNOWN = new Serving(false, false, false, 0);

  /** A voter's latest response, with the ticks of the request and of its arrival. */
  private record Report(Serving content, long askedAt, long heardAt) {}

  private final ServiceContext context;
  private final PeerCalls calls;
  private final Executor lane;
  private final Map<Long, Report> reports = new TreeMap<>();

  private List<Long> voters = List.of();
  private long now;
  private long servingTicks;

  /** A voter that serves promptly, or 0. */
  private long serving;

  PeerReports(ServiceContext context, PeerCalls calls, Executor lane) {
    this.calls = calls;
    this.lane = lane;
    this.context = context;
  }

  /** Requests overlap, so reports keep arriving on a slow link, and cease on a broken one. */
  void tick(List<Long> currentVoters, boolean asks) {
    long askedAt = ++now;
    voters = currentVoters;
    reports.keySet().retainAll(voters);
    serving = find(report -> isFresh(report) && report.content.isPrompt());
    servingTicks = serving != 0 ? servingTicks + 1 : 0;
    for (long voter : voters) {
      if (asks && voter != context.options().memberId()) {
        calls
            .ask(voter, new PeerRequest.Serving(), Ticks.toNanos(2 * LASTING, context))
            .thenApply(response -> response instanceof Serving content ? content : UNKNOWN)
            .thenAcceptAsync(said -> reports.put(voter, new Report(said, askedAt, now)), lane);
      }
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
    return serving != 0 ? serving : find(report -> isNew(report) && report.content.offersToLead());
  }

  /** Whether a renewal would succeed. It takes the same connections as these reports. */
  boolean showRenewals(Leadership leadership) {
    return leadership.self()
        ? isMajority(report -> isNew(report) && report.content.vouchedTerm() == leadership.term())
        : says(leadership.leader(), report -> isNew(report) && report.content.renews());
  }

  /** Whether the report has just arrived, however long it took. */
  private boolean isNew(Report report) {
    return now - report.heardAt <= DOUBT;
  }

  private boolean isQuick(Report report) {
    return now - report.askedAt <= PROMPT;
  }

  private boolean isFresh(Report report) {
    return now - report.askedAt <= ELECTION;
  }

  private long find(Predicate<Report> condition) {
    return voters.stream().filter(voter -> says(voter, condition)).findFirst().orElse(0L);
  }

  private boolean isMajority(Predicate<Report> condition) {
    long self = context.options().memberId();
    long agreeing = voters.stream().filter(id -> id == self || says(id, condition)).count();
    return agreeing > voters.size() / 2;
  }

  private boolean says(long voter, Predicate<Report> condition) {
    return Optional.ofNullable(reports.get(voter)).filter(condition).isPresent();
  }
}
