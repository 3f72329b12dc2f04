// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.admission;

import io.cairn.internal.Callbacks;
import io.cairn.internal.LazyLane;
import io.cairn.kernel.cluster.AlarmRegistry;
import io.cairn.kernel.index.KeyIndex;
import io.cairn.kernel.peer.PeerCalls;
import io.cairn.kernel.peer.PeerPoll;
import io.cairn.kernel.peer.PeerRequest;
import io.cairn.kernel.peer.PeerResponse;
import io.cairn.kernel.request.Permissions;
import io.cairn.kernel.request.ServiceContext;
import io.cairn.kernel.request.StoreFutures;
import io.cairn.kernel.request.WaitingRequests;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.TxnRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * Decides whether there is room for a write. One that certainly fits is proposed at once. Any other
 * is judged on a lane, where the figures can be brought up to date first.
 */
@ThreadSafe
public final class WriteAdmission {
  /** A lease has no key, and so no share of the store. */
  private static final Operation NO_PUTS = new TxnRequest(List.of(), List.of(), List.of());

  /**
   * A write in flight that adds at most this much is not counted, which would slow the lane that
   * completes it. Together such writes add little, because the waiting proposals are limited.
   */
  private static final long UNCOUNTED_BYTES_MAX = 1024;

  private final ServiceContext context;
  private final PeerCalls calls;
  private final Quota quota;
  private final MemoryAdmission memory;
  private final LazyLane lane;

  // What the writes in flight may add to the store and to the key index.
  private final LongAdder storeBytes = new LongAdder();
  private final LongAdder indexBytes = new LongAdder();

  /**
   * Creates an instance, before the first entry is applied.
   *
   * @param explain logs what fills the store
   */
  public WriteAdmission(
      ServiceContext context,
      PeerCalls calls,
      SpaceAccount account,
      AlarmRegistry alarms,
      Runnable explain) {
    this.context = context;
    this.calls = calls;
    this.quota = new Quota(context, account, alarms, explain);
    this.memory = new MemoryAdmission(context, calls);
    this.lane = new LazyLane(context.scheduler(), "admission");
  }

  /** Calls {@code propose} if there is room for {@code write}. Only puts need room. */
  public <R> CompletableFuture<R> admit(
      Caller caller, Operation write, Supplier<CompletableFuture<R>> propose) {
    // The first estimate is etcd's.
    long store = cost(write, put -> 256L + put.key().length() + put.value().length());
    long index =
        cost(write, put -> KeyIndex.bytesOfKey(put.key().length()) * (put.lease() == 0 ? 1 : 2));
    return store == 0 ? propose.get() : admit(caller, write, store, index, propose);
  }

  /** Calls {@code propose} if there is room for a lease, in addition to {@code leases}. */
  public <R> CompletableFuture<R> admitLease(
      Caller caller, int leases, Supplier<CompletableFuture<R>> propose) {
    return memory.admitsLease(leases)
        ? admit(caller, NO_PUTS, SpaceAccount.LEASE_BYTES, 0, propose)
        : StoreFutures.refused(new Reason.TooManyLeases());
  }

  private <R> CompletableFuture<R> admit(
      Caller caller,
      Operation write,
      long store,
      long index,
      Supplier<CompletableFuture<R>> propose) {
    if (quota.fits(storeBytes.sum() + store)
        && (index == 0 || memory.fits(indexBytes.sum() + index))) {
      return inFlight(store, index, propose.get());
    }
    // The verdict shows whether a key exists, which only a permitted caller may learn.
    CompletableFuture<?> verdict =
        context
            .callers()
            .read(
                caller,
                (access, identity) -> Permissions.rejectionFor(access, identity, write),
                _ -> onLane(() -> judge(write, store, index)));
    context.memberStatus().waiting().add(WaitingRequests.Kind.WRITE, caller, verdict);
    return StoreFutures.thenWrite(verdict, () -> inFlight(store, index, propose.get()));
  }

  private CompletableFuture<?> judge(Operation write, long store, long index) {
    return index == 0 || memory.admits(write, indexBytes.sum() + index)
        ? quota.judge(write, storeBytes.sum() + store)
        : StoreFutures.refused(new Reason.IndexFull());
  }

  private <R> CompletableFuture<R> inFlight(long store, long index, CompletableFuture<R> outcome) {
    if (Math.max(store, index) <= UNCOUNTED_BYTES_MAX) {
      return outcome;
    }
    storeBytes.add(store);
    indexBytes.add(index);
    var _ =
        outcome.whenComplete((_, _) -> {
          storeBytes.add(-store);
          indexBytes.add(-index);
        });
    return outcome;
  }

  /** A transaction costs as much as its more expensive branch. */
  private static long cost(Operation operation, ToLongFunction<PutRequest> ofPut) {
    return switch (operation) {
      case PutRequest put -> ofPut.applyAsLong(put);
      case TxnRequest txn -> Math.max(cost(txn.success(), ofPut), cost(txn.failure(), ofPut));
      case RangeRequest _, DeleteRequest _, Operation.Missing _ -> 0;
    };
  }

  private static long cost(List<Operation> operations, ToLongFunction<PutRequest> ofPut) {
    long sum = 0;
    for (Operation operation : operations) {
      sum += cost(operation, ofPut);
    }
    return sum;
  }

  /**
   * Fails if the store fits into this member's quota, but not into that of {@code learner}, which
   * would refuse writes as a voter. A learner that does not respond passes, as in etcd.
   */
  public CompletableFuture<?> checkLearner(long learner) {
    long timeoutNanos = context.options().electionMillis() * 1_000_000L / 2;
    return StoreFutures.then(
        new PeerPoll(calls, new PeerRequest.Fits(), timeoutNanos).askAll(List.of(learner)),
        poll ->
            poll.find(learner, PeerResponse.Refused.class)
                .map(this::refuseUnlessOverQuota)
                .orElseGet(CompletableFuture::allOf));
  }

  private CompletableFuture<Void> refuseUnlessOverQuota(PeerResponse.Refused refusal) {
    return StoreFutures.then(
        isOverQuota(),
        isOver -> isOver ? CompletableFuture.allOf() : StoreFutures.refused(refusal.reason()));
  }

  /** Responds to {@link #checkLearner}, once this member has the whole store. */
  public CompletableFuture<PeerResponse> reportFit() {
    return StoreFutures.then(context.barrier().pass(), _ -> isOverQuota())
        .thenApply(isOver ->
            isOver ? new PeerResponse.Refused(PeerRequest.Fits.REFUSAL) : new PeerResponse.Sound());
  }

  /** Warns if puts will be refused. Call this method when the member has caught up. */
  public void warnIfOverQuota() {
    Callbacks.whenDone(
        isOverQuota(),
        context.log(),
        (isOver, failure) -> quota.warnAtStart(failure == null && isOver));
  }

  /** Names the limits at which this member refuses puts. The texts contain no key. */
  public List<String> listReachedLimits() {
    List<String> reached = new ArrayList<>();
    if (quota.isRefusing()) {
      reached.add("cairn: database space exceeded; puts below the largest prefixes are refused");
    }
    if (memory.isRefusing()) {
      reached.add("cairn: the key index is full; puts below the largest prefixes are refused");
    }
    return reached;
  }

  private CompletableFuture<Boolean> isOverQuota() {
    return quota.fits(0)
        ? CompletableFuture.completedFuture(false)
        : onLane(() -> CompletableFuture.completedFuture(quota.isExceededBy(0)));
  }

  private <R> CompletableFuture<R> onLane(Supplier<CompletableFuture<R>> task) {
    CompletableFuture<R> result = new CompletableFuture<>();
    lane.execute(() -> StoreFutures.run(result, () -> StoreFutures.relay(task.get(), result)));
    return result;
  }

  /** Returns this member's own memory limits, which it reports to other members on request. */
  public PeerResponse ownLimits() {
    return memory.ownLimits();
  }

  /** Reports the metrics. */
  public void collect(MetricSink sink) {
    memory.collect(sink);
    MetricSink.Values prefixes =
        sink.gauge(
            "cairn_refused_prefix",
            "The prefixes below which a limit has refused a put in the last two minutes.");
    quota.refusals.reportPrefixes(prefixes, "quota");
    memory.refusedPuts.reportPrefixes(prefixes, "index");
  }
}
