// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import io.cairn.kernel.peer.LeaderForwarder;
import io.cairn.kernel.peer.PeerCalls;
import io.cairn.kernel.peer.PeerRequest;
import io.cairn.kernel.peer.PeerResponse;
import io.cairn.kernel.request.MemberStatus;
import io.cairn.kernel.request.ServiceContext;
import io.cairn.kernel.request.StoreFutures;
import io.cairn.spi.consensus.SharedLogConsensus;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.ClusterService;
import io.cairn.spi.store.Member;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The cluster service. It validates each membership change as far as it can locally, and then
 * proposes the change. The registry makes the final decision when the change is applied.
 */
@ThreadSafe
public final class ClusterFacade implements ClusterService {
  /** How long a promotion waits for the leader to apply its committed entries. */
  private static final long APPLY_WAIT_NANOS = 1_000_000_000;

  /**
   * The maximum number of members. Each member keeps connections and queues for every other member.
   */
  static final int MEMBERS_MAX = 128;

  private static final long NANOS_PER_MILLI = 1_000_000;

  private final ServiceContext context;
  private final PeerHealth health;
  private final PeerCalls calls;
  private final LongFunction<CompletableFuture<?>> checkLearner;
  private final MemberStatus memberStatus;
  private final MemberRegistry members;
  private final boolean strict;
  private final LeaderForwarder leaderForwarder;
  private final PromotionMetrics metrics = new PromotionMetrics();
  private final long timeoutNanos;

  /**
   * Creates the cluster service.
   *
   * @param checkLearner fails if the store does not fit into the learner with this ID
   */
  public ClusterFacade(
      ServiceContext context,
      MemberRegistry members,
      PeerHealth health,
      PeerCalls calls,
      LongFunction<CompletableFuture<?>> checkLearner) {
    this.checkLearner = checkLearner;
    this.context = context;
    this.health = health;
    this.calls = calls;
    this.memberStatus = context.memberStatus();
    this.members = members;
    this.strict =
        context.options().cluster().strictReconfigCheck()
            && !(context.consensus() instanceof SharedLogConsensus);
    this.timeoutNanos = context.options().requestTimeoutMillis() * NANOS_PER_MILLI;
    this.leaderForwarder = new LeaderForwarder(context, this::leads, calls, context.background());
  }

  /** Fails the requests that wait for a leader. */
  public void stop() {
    leaderForwarder.stop();
  }

  @Override
  public CompletableFuture<Members> list(Caller caller, boolean linearizable) {
    Reason refusal = memberStatus.rejectionFor(caller);
    if (refusal != null) {
      return StoreFutures.refused(refusal);
    }
    return linearizable
        ? StoreFutures.then(context.barrier().pass(caller), state -> listKnown(caller))
        : listKnown(caller);
  }

  private CompletableFuture<Members> listKnown(Caller caller) {
    return context.callers().known(caller, identity -> done(members.membership()));
  }

  @Override
  public CompletableFuture<Added> add(Caller caller, List<String> peerUrls, boolean learner) {
    Reason refusal = memberStatus.rejectionFor(caller);
    if (refusal != null) {
      return StoreFutures.refused(refusal);
    }
    List<String> urls = PeerUrls.parse(peerUrls).orElse(null);
    if (urls == null) {
      return StoreFutures.refused(new Reason.BadMemberUrls());
    }
    return context
        .callers()
        .administer(caller, identity -> addTo(caller, urls.stream().sorted().toList(), learner));
  }

  private CompletableFuture<Added> addTo(Caller caller, List<String> urls, boolean learner) {
    if (members.membership().members().size() >= MEMBERS_MAX) {
      return StoreFutures.refused(new Reason.TooManyMembers());
    }
    return ifSafe(
        checks -> checks.rejectionToAdd(learner), () -> proposeAdd(caller, urls, learner));
  }

  private CompletableFuture<Added> proposeAdd(Caller caller, List<String> urls, boolean learner) {
    long id = MemberIds.ofAddedMember(urls, context.time().wallMillis() / 1000);
    MemberChange change =
        MemberChange.add(id, urls, learner, context.options().cluster().learnersMax());
    return StoreFutures.then(
        propose(caller, change),
        after ->
            CompletableFuture.completedFuture(
                new Added(
                    memberStatus.header(0),
                    after.findMember(id).orElse(change.member()),
                    after.members())));
  }

  @Override
  public CompletableFuture<Members> remove(Caller caller, long id) {
    return context.administer(
        caller,
        () ->
            ifSafe(
                checks -> rejectionToRemove(checks, id),
                () -> change(caller, MemberChange.remove(id), null)));
  }

  private static @Nullable Reason rejectionToRemove(StrictChecks checks, long id) {
    return checks.membership().findMember(id).map(checks::rejectionToRemove).orElse(null);
  }

  /** Makes a membership change unless {@link StrictChecks} refuses it. */
  private <R> CompletableFuture<R> ifSafe(
      Function<StrictChecks, @Nullable Reason> check, Supplier<CompletableFuture<R>> change) {
    if (!strict) {
      return change.get();
    }
    return StoreFutures.then(
        SoundPeers.ask(members.membership().voters(), health, calls),
        sound -> {
          Reason refusal =
              check.apply(new StrictChecks(members.membership(), memberStatus.memberId(), sound));
          return refusal != null ? StoreFutures.refused(refusal) : change.get();
        });
  }

  @Override
  public CompletableFuture<Members> update(Caller caller, long id, List<String> peerUrls) {
    return context.administer(
        caller,
        () -> {
          List<String> urls = PeerUrls.parse(peerUrls).orElse(null);
          // Refuse malformed URLs. etcd accepts any URL here, and a malformed one then crashes the
          // other members.
          return urls == null
              ? StoreFutures.refused(new Reason.BadMemberUrls())
              : change(caller, MemberChange.update(id, urls), null);
        });
  }

  @Override
  public CompletableFuture<Members> promote(Caller caller, long id) {
    return context.administer(caller, () -> leaderForwarder.run(caller, new Promoting(caller, id)));
  }

  /** Asks the leader to promote this member, which is a learner. */
  CompletableFuture<Members> promoteSelf() {
    return leaderForwarder.run(Caller.LOCAL, new Promoting(Caller.LOCAL, memberStatus.memberId()));
  }

  /** Handles a promotion request that another member has forwarded to the leader. */
  public CompletionStage<PeerResponse> serve(PeerRequest.Promote request) {
    return leads()
        ? promoteHere(Caller.LOCAL, request.member())
            .thenApply(
                done -> new PeerResponse.Promoted(context.statePublisher().state().appliedIndex()))
        : CompletableFuture.completedFuture(new PeerResponse.NotNow());
  }

  private boolean leads() {
    return memberStatus.leadership().self();
  }

  /** Promotes a learner. */
  private final class Promoting implements LeaderForwarder.Work<Members> {
    private final Caller caller;
    private final long id;

    private Promoting(Caller caller, long id) {
      this.caller = caller;
      this.id = id;
    }

    @Override
    public void locally(CompletableFuture<Members> result, Runnable again) {
      StoreFutures.relay(promoteHere(caller, id), result);
    }

    @Override
    public PeerRequest request() {
      return new PeerRequest.Promote(id);
    }

    @Override
    public CompletableFuture<Members> fromLeader(PeerResponse result) {
      if (result instanceof PeerResponse.Promoted(long index)) {
        return StoreFutures.then(applied(index, timeoutNanos), ready -> done(members.membership()));
      }
      throw new IllegalArgumentException("unexpected response to a promotion: " + result);
    }
  }

  private CompletableFuture<Members> promoteHere(Caller caller, long id) {
    CompletableFuture<Boolean> applied =
        applied(context.consensus().status().committedIndex(), APPLY_WAIT_NANOS);
    CompletableFuture<Members> promotion =
        StoreFutures.thenWrite(
            StoreFutures.then(applied, _ -> checkSize(id)),
            () -> change(caller, MemberChange.promote(id), rejectionToPromote(id)));
    var _ = promotion.whenComplete((_, failure) -> metrics.promoted(failure));
    return promotion;
  }

  /** Reports the metrics. */
  public void collect(MetricSink sink) {
    metrics.collect(sink);
  }

  private CompletableFuture<?> checkSize(long id) {
    boolean isLearner = members.membership().findMember(id).filter(Member::learner).isPresent();
    return isLearner && health.isInSync(id) ? checkLearner.apply(id) : CompletableFuture.allOf();
  }

  private @Nullable Reason rejectionToPromote(long id) {
    Member member = members.membership().findMember(id).orElse(null);
    if (member == null) {
      return new Reason.MemberNotFound();
    }
    if (member.learner() && !health.isInSync(id)) {
      return new Reason.LearnerNotReady();
    }
    return strict ? checks().rejectionToPromote() : null;
  }

  /**
   * Returns a future that completes when this member has applied {@code index}. The future fails
   * after {@code waitNanos}.
   */
  private CompletableFuture<Boolean> applied(long index, long waitNanos) {
    CompletableFuture<Boolean> applied = new CompletableFuture<>();
    Scheduler.Cancellable timer =
        context
            .scheduler()
            .after(
                waitNanos,
                context.background(),
                () ->
                    applied.completeExceptionally(
                        new StoreException(
                            new Reason.TimedOut(Reason.TimedOut.Cause.APPLIED_INDEX))));
    context
        .statePublisher()
        .whenApplied(
            index,
            applied::isDone,
            state -> {
              timer.cancel();
              applied.complete(true);
            });
    return applied;
  }

  private CompletableFuture<Members> change(
      Caller caller, MemberChange change, @Nullable Reason refusal) {
    return refusal != null
        ? StoreFutures.refused(refusal)
        : StoreFutures.then(propose(caller, change), this::done);
  }

  /**
   * Proposes a membership change. Consensus refuses the change if another change is pending or the
   * leader is new, and this method then retries. Retrying is safe, because a refused change has no
   * effect.
   */
  CompletableFuture<Membership> propose(Caller caller, MemberChange change) {
    long untilNanos = context.time().nanos() + timeoutNanos;
    return context
        .tasks()
        .retry(
            LeaderForwarder.PAUSE_MILLIS * NANOS_PER_MILLI,
            () -> context.proposer().proposeChange(change.encode(), Membership.class, caller),
            failure ->
                StoreFutures.unwrapped(failure).reason() instanceof Reason.ProposalDropped
                    && context.time().nanos() - untilNanos < 0);
  }

  private CompletableFuture<Members> done(Membership membership) {
    return CompletableFuture.completedFuture(
        new Members(memberStatus.header(0), membership.members()));
  }

  private StrictChecks checks() {
    return new StrictChecks(members.membership(), memberStatus.memberId(), health);
  }
}
