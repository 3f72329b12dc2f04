// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.peer;

import io.cairn.kernel.request.ServiceContext;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.ConsensusStatus;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.ThreadSafe;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Has a majority confirm a leader's read index, by the quicker of two ways.
 *
 * <p>That of consensus is cheap, but its messages queue behind log entries and behind the previous
 * round. If it is late, the voters are asked for their terms on the kernel's own connections. These
 * polls overlap, so a confirmation takes one round trip on a slow link too.
 */
@ThreadSafe
public final class LeaderConfirmation {
  private static final int POLLS_PER_ELECTION_TIMEOUT = 5;

  private final ServiceContext context;
  private final Consensus consensus;
  private final PeerCalls calls;
  private final Lane lane;

  /** The confirmations that were requested since the last poll began. */
  private final List<CompletableFuture<Long>> unpolled = new ArrayList<>();

  /** Creates an instance whose state belongs to {@code lane}. */
  public LeaderConfirmation(ServiceContext context, PeerCalls calls, Lane lane) {
    this.context = context;
    this.consensus = context.consensus();
    this.calls = calls;
    this.lane = lane;
  }

  /**
   * Requests a read index. If this member leads the same term before the call and after the
   * success, no later term had a leader at the time of the call.
   */
  public CompletableFuture<Long> readIndex() {
    CompletableFuture<Long> confirmed =
        consensus.readIndex().thenApply(index -> index).toCompletableFuture();
    lane.execute(() -> {
      if (unpolled.isEmpty()) {
        long nanos = context.options().electionMillis() * 1_000_000L / POLLS_PER_ELECTION_TIMEOUT;
        context.scheduler().after(nanos, lane, this::poll);
      }
      unpolled.add(confirmed);
    });
    return confirmed;
  }

  private void poll() {
    List<CompletableFuture<Long>> late = unpolled.stream().filter(each -> !each.isDone()).toList();
    unpolled.clear();
    long term = late.isEmpty() ? 0 : consensus.vouchedTerm();
    // A leader knows what is committed only after an entry of its own term.
    boolean hasBegun = context.statePublisher().state().appliedTerm() == term;
    ConsensusStatus status = consensus.status();
    if (term == 0 || !hasBegun || !status.leadership().self()) {
      return;
    }
    long self = context.memberStatus().memberId();
    long timeoutNanos = context.options().requestTimeoutMillis() * 1_000_000L;
    List<Long> vouching = new ArrayList<>();
    for (long voter : status.configuration().voters()) {
      if (voter != self) {
        // If too few respond, consensus reports the failure.
        lane.whenDone(
            calls.ask(voter, new PeerRequest.Serving(), timeoutNanos),
            (response, _) -> {
              if (response instanceof PeerResponse.Serving report && report.vouchedTerm() == term) {
                vouching.add(voter);
                if (isConfirmedBy(vouching, term)) {
                  late.forEach(confirmed -> confirmed.complete(status.committedIndex()));
                }
              }
            });
      }
    }
  }

  /** Whether the members that have vouched for {@code term} form a majority with this one. */
  public boolean isConfirmedBy(List<Long> vouching, long term) {
    long self = context.memberStatus().memberId();
    List<Long> voters = consensus.status().configuration().voters();
    long count = voters.stream().filter(voter -> voter == self || vouching.contains(voter)).count();
    return count > voters.size() / 2 && consensus.vouchedTerm() == term;
  }
}
