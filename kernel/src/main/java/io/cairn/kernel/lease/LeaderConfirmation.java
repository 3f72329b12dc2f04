// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.lease;

import io.cairn.kernel.peer.PeerCalls;
import io.cairn.kernel.peer.PeerRequest;
import io.cairn.kernel.peer.PeerResponse;
import io.cairn.kernel.request.ServiceContext;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.OnLane;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Has a majority confirm this member's leadership, by the quicker of two ways.
 *
 * <p>A read index is cheap, but its messages queue behind log entries and behind the previous
 * round. If it is late, the voters are asked for their terms on the kernel's own connections. These
 * polls overlap, so a confirmation takes one round trip on a slow link too.
 */
@OnLane("lease")
final class LeaderConfirmation {
  private static final int POLLS_PER_ELECTION_TIMEOUT = 5;

  private final ServiceContext context;
  private final Consensus consensus;
  private final PeerCalls calls;
  private final Lane lane;

  /** The confirmations that were requested since the last poll began. */
  private final List<CompletableFuture<Void>> unpolled = new ArrayList<>();

  LeaderConfirmation(ServiceContext context, PeerCalls calls, Lane lane) {
    this.context = context;
    this.consensus = context.consensus();
    this.calls = calls;
    this.lane = lane;
  }

  /**
   * Requests a confirmation. If this member leads the same term before the call and after the
   * success, no later term had a leader at the time of the call.
   */
  @OnLane("any")
  CompletableFuture<Void> request() {
    CompletableFuture<Void> confirmed =
        consensus.readIndex().thenRun(() -> {}).toCompletableFuture();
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
    List<CompletableFuture<Void>> late = unpolled.stream().filter(each -> !each.isDone()).toList();
    unpolled.clear();
    long term = late.isEmpty() ? 0 : consensus.vouchedTerm();
    if (term == 0) {
      return;
    }
    long self = context.memberStatus().memberId();
    long timeoutNanos = context.options().requestTimeoutMillis() * 1_000_000L;
    List<Long> vouching = new ArrayList<>(List.of(self));
    for (long voter : consensus.status().configuration().voters()) {
      if (voter != self) {
        // If too few respond, the read index reports the failure.
        calls
            .ask(voter, new PeerRequest.Serving(), timeoutNanos)
            .thenAccept(response -> {
              if (response instanceof PeerResponse.Serving report && report.vouchedTerm() == term) {
                lane.execute(() -> {
                  vouching.add(voter);
                  if (isMajority(vouching) && consensus.vouchedTerm() == term) {
                    late.forEach(confirmed -> confirmed.complete(null));
                  }
                });
              }
            });
      }
    }
  }

  private boolean isMajority(List<Long> members) {
    List<Long> voters = consensus.status().configuration().voters();
    return members.stream().filter(voters::contains).count() > voters.size() / 2;
  }
}
