// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.kernel.request.ServiceContext;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.spi.store.Member;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Asks the leader for promotion once this learner has stable connections and has caught up. Because
 * the learner keeps asking, the promotion needs no stored state to survive a restart of the learner
 * or the leader. The learner first asks the members for their join modes. It proceeds only if the
 * leader responds, and all responding members permit automatic changes.
 */
@OnLane("background")
final class SelfPromotion {
  private final ServiceContext context;
  private final MemberRegistry members;
  private final PeerNetwork network;
  private final ClusterFacade cluster;
  private final long electionNanos;
  private final CompletableFuture<Void> promoted = new CompletableFuture<>();

  /** The members that reported manual join mode in the previous attempt. */
  private List<String> lastManual = List.of();

  SelfPromotion(
      ServiceContext context, MemberRegistry members, PeerNetwork network, ClusterFacade cluster) {
    this.context = context;
    this.members = members;
    this.network = network;
    this.cluster = cluster;
    this.electionNanos = TimeUnit.MILLISECONDS.toNanos(context.options().electionMillis());
  }

  /**
   * Starts requesting promotion. Call this method after this member's attributes have been
   * published.
   *
   * @return a future that completes, possibly on a lane, when this member has been promoted, or at
   *     once if it is not a learner
   */
  @OnLane("any")
  CompletableFuture<Void> start() {
    if (isLearner()) {
      context.log().info("this member is a learner; it serves clients once it has been promoted");
    }
    context.tasks().execute(this::attempt);
    return promoted;
  }

  private void schedule() {
    context.tasks().after(electionNanos / 4, this::attempt);
  }

  private void attempt() {

    if (!isLearner()) {
      promoted.complete(null);
      return;
    }
    if (!isStable(members.membership())) {
      schedule();
      return;
    }
    List<Member> all = members.membership().members();
    var survey = Survey.ofModes(network, context.options().clusterId(), all, electionNanos);
    context.tasks().whenDone(survey, (_, _) -> promoteIfPermitted(survey.join()));
  }

  private void promoteIfPermitted(Map<Long, JoinMode> modes) {
    List<String> manual =
        modes.keySet().stream()
            .filter(member -> modes.get(member) == JoinMode.MANUAL)
            .map(MemberIds::text)
            .toList();
    if (!manual.isEmpty() && !manual.equals(lastManual)) {
      context
          .log()
          .warn(
              "this learner does not request promotion, because other members run without"
                  + " --auto-rejoin; set that option on all members, or use 'etcdctl member"
                  + " promote'",
              field("members", manual));
    }
    lastManual = manual;
    if (!manual.isEmpty() || !modes.containsKey(context.memberStatus().leadership().leader())) {
      schedule();
      return;
    }
    // First wait on a read barrier, which ensures that this learner has applied all entries
    // committed so far.
    var promotion = context.barrier().pass().thenCompose(_ -> cluster.promoteSelf());
    context.tasks().whenDone(promotion, (_, failure) -> ended(failure));
  }

  private void ended(@Nullable Throwable failure) {
    if (failure == null) {
      context.log().info("this member is in sync and has been promoted to a voter");
      promoted.complete(null);
    } else {
      context.log().info("this learner cannot be promoted yet", field("error", failure.toString()));
      schedule();
    }
  }

  private boolean isLearner() {
    return members
        .membership()
        .findMember(context.options().memberId())
        .filter(Member::learner)
        .isPresent();
  }

  /** Whether this member has stable connections to the leader and a majority of the voters. */
  private boolean isStable(Membership now) {
    long leader = context.memberStatus().leadership().leader();
    long stable = now.voters().stream().filter(voter -> isStable(voter.id())).count();
    return leader != 0 && isStable(leader) && 2 * stable > now.voters().size();
  }

  private boolean isStable(long member) {
    return network.connectedNanos(member) >= JoinService.STABLE_ELECTIONS * electionNanos;
  }
}
