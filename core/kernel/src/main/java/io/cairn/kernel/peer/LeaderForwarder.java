// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.peer;

import io.cairn.kernel.options.KernelOptions;
import io.cairn.kernel.request.ServiceContext;
import io.cairn.kernel.request.StoreFutures;
import io.cairn.spi.consensus.Leadership;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Executes requests that only the leader can serve. A request runs locally if this member is the
 * leader, and is forwarded to the leader otherwise. If there is no leader, a new leader or no
 * response, the request is retried until it times out. Requests must therefore be idempotent.
 */
@ThreadSafe
public final class LeaderForwarder {
  /** The pause between two attempts, as in etcd. */
  public static final int PAUSE_MILLIS = 50;

  private static final long NANOS_PER_MILLI = 1_000_000;

  /**
   * A request that only the leader can execute.
   *
   * @param <R> the result
   */
  public interface Work<R> {
    /**
     * Executes the request on this member. The implementation must eventually complete {@code
     * result}. If this member has lost leadership, it calls {@code again.run()} instead, which
     * retries the request.
     */
    void locally(CompletableFuture<R> result, Runnable again);

    /** The request to send if another member is the leader. */
    PeerRequest request();

    /**
     * Converts the leader's response to the result; may fail with {@link StoreException}.
     *
     * @throws IllegalArgumentException if the response does not match the request
     */
    CompletableFuture<R> fromLeader(PeerResponse result);
  }

  private final ServiceContext context;
  private final BooleanSupplier leads;
  private final PeerCalls calls;
  private final Lane lane;
  private final TimeSource time;
  private final long timeoutNanos;
  private final long attemptNanos;
  // For each request that awaits a leader, which may be this member, the action that tries it
  // again. The thread that removes an action continues the request.
  private final Set<Runnable> forwarded = Collections.synchronizedSet(new LinkedHashSet<>());

  // Set once when the kernel stops; checked at the beginning of each attempt.
  private volatile boolean stopped;

  /**
   * Creates a forwarder.
   *
   * @param leads whether this member is ready to execute requests as the leader
   * @param lane the lane that runs retries
   */
  public LeaderForwarder(
      ServiceContext context, BooleanSupplier leads, PeerCalls calls, Lane lane) {
    this.context = context;
    this.leads = leads;
    this.calls = calls;
    this.lane = lane;
    this.time = context.time();
    KernelOptions options = context.options();
    this.timeoutNanos = options.requestTimeoutMillis() * NANOS_PER_MILLI;
    // Give each attempt its own timeout, so that a hung leader does not use up the time needed to
    // try the next leader. Allow two election timeouts, plus one second for the leader to apply its
    // committed entries.
    this.attemptNanos = (2L * options.electionMillis() + 1000) * NANOS_PER_MILLI;
    context.memberStatus().listen(_ -> leaderChanged());
  }

  private void leaderChanged() {
    List.copyOf(forwarded).forEach(this::retry);
  }

  private void retry(Runnable again) {
    if (forwarded.remove(again)) {
      again.run();
    }
  }

  /** Executes {@code work} on the leader. The first attempt starts immediately. */
  public <R> CompletableFuture<R> run(Caller caller, Work<R> work) {
    CompletableFuture<R> result = new CompletableFuture<>();
    attempt(result, caller, work, time.nanos() + timeoutNanos);
    return result;
  }

  /** Stops forwarding. Each waiting request is refused when its next attempt is due. */
  public void stop() {
    stopped = true;
  }

  private <R> void attempt(
      CompletableFuture<R> result, Caller caller, Work<R> work, long untilNanos) {
    if (stopped) {
      refuse(result, new Reason.Stopped());
      return;
    }
    if (result.isDone() || caller.call().ended()) {
      refuse(result, new Reason.CallCanceled());
      return;
    }
    Runnable again = () -> again(result, caller, work, untilNanos);
    // A state machine that is busy or stuck learns of a new leader much later.
    Leadership leadership = context.consensus().status().leadership();
    if (leadership.self() && leads.getAsBoolean()) {
      // A former leader whose disk hangs would never finish the work.
      forwarded.add(again);
      var _ = result.whenComplete((_, _) -> forwarded.remove(again));
      work.locally(result, () -> retry(again));
      retryWhenDeposed(result, leadership, again);
      return;
    }

    long leader = leadership.leader();
    if (leader == 0 || leadership.self()) {
      again.run();
      return;
    }
    forwarded.add(again);
    long leftNanos = Math.max(untilNanos - time.nanos(), 1);
    Scheduler.Cancellable patience =
        context.scheduler().after(Math.min(attemptNanos, leftNanos), lane, () -> retry(again));
    var _ =
        calls
            .ask(leader, work.request(), leftNanos)
            .whenComplete((peerResponse, failure) ->
                StoreFutures.run(
                    result,
                    () -> {
                      patience.cancel();
                      if (failure != null) {
                        retry(again);
                      } else if (forwarded.remove(again)) {
                        take(peerResponse, result, work, again);
                      } else if (!(peerResponse instanceof PeerResponse.Refused)) {
                        // On a slow link, the next attempt would be just as late.
                        take(peerResponse, result, work, () -> {});
                      }
                    }));
  }

  /** A state machine that is stuck reports no new leader, so this asks consensus. */
  private void retryWhenDeposed(CompletableFuture<?> result, Leadership own, Runnable again) {
    if (stopped || !forwarded.contains(again)) {
      return;
    }
    if (!own.equals(context.consensus().status().leadership())) {
      retry(again);
      return;
    }
    Scheduler.Cancellable check =
        context
            .scheduler()
            .after(
                context.options().electionMillis() * NANOS_PER_MILLI,
                lane,
                () -> retryWhenDeposed(result, own, again));
    var _ = result.whenComplete((_, _) -> check.cancel());
  }

  private static <R> void take(
      PeerResponse peerResponse, CompletableFuture<R> result, Work<R> work, Runnable again) {
    switch (peerResponse) {
      case PeerResponse.Refused(Reason reason) -> refuse(result, reason);
      case PeerResponse.NotNow() -> again.run();
      case PeerResponse.KeptAlive _,
          PeerResponse.TimeToLive _,
          PeerResponse.Promoted _,
          PeerResponse.Inspected _,
          PeerResponse.Hash _,
          PeerResponse.Sound _,
          PeerResponse.Serving _,
          PeerResponse.MemoryLimits _ ->
          StoreFutures.relay(result(peerResponse, work), result);
    }
  }

  private static <R> CompletableFuture<R> result(PeerResponse peerResponse, Work<R> work) {
    try {
      return work.fromLeader(peerResponse);
    } catch (IllegalArgumentException mistaken) {
      return StoreFutures.refused(new Reason.Internal(mistaken.toString()));
    }
  }

  private <R> void again(
      CompletableFuture<R> result, Caller caller, Work<R> work, long untilNanos) {
    if (time.nanos() - untilNanos >= 0) {
      refuse(
          result,
          context.memberStatus().leadership().leader() == 0
              ? new Reason.NoLeader()
              : new Reason.TimedOut(Reason.TimedOut.Cause.NONE));
      return;
    }
    context
        .scheduler()
        .after(
            PAUSE_MILLIS * NANOS_PER_MILLI, lane, () -> attempt(result, caller, work, untilNanos));
  }

  private static void refuse(CompletableFuture<?> result, Reason reason) {
    result.completeExceptionally(new StoreException(reason));
  }
}
