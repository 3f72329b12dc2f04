// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.lease;

import io.cairn.kernel.lease.LeaseClock.Renewal;
import io.cairn.kernel.lease.LeaseRegistry.Lease;
import io.cairn.kernel.peer.LeaderConfirmation;
import io.cairn.kernel.peer.PeerRequest;
import io.cairn.kernel.peer.PeerResponse;
import io.cairn.kernel.request.MemberStatus;
import io.cairn.kernel.request.ServiceContext;
import io.cairn.kernel.request.StoreFutures;
import io.cairn.kernel.state.State;
import io.cairn.kernel.state.StatePublisher;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.Leadership;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.LeaseService.KeptAlive;
import io.cairn.spi.store.LeaseService.TimeToLive;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.ResponseHeader;
import io.cairn.spi.store.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Renews leases and reports their remaining time. Only the leader keeps the deadlines, so it serves
 * these requests for the clients of all members.
 *
 * <p>A renewal promises the whole TTL from the moment of the request. To keep that promise, this
 * member asks a majority to confirm its leadership after the request has arrived. The confirmation
 * proves that the next leader can only be elected after the request. That leader restarts the TTL,
 * so the lease cannot expire early. A confirmation from before the request is not enough, even if
 * it seems recent: members may have different election timeouts, and the clock of a machine stops
 * while the machine is suspended.
 *
 * <p>A renewal waits for the state machine only if a committed entry may revoke its lease.
 */
@ThreadSafe
final class LeaseRenewer {
  private static final long APPLY_WAIT_NANOS = 1_000_000_000L;

  /** The memory overhead of a key in a response. */
  private static final int KEY_BYTES = 64;

  /**
   * The size limit for the keys in a response is at least this large, even with a small memory
   * budget.
   */
  private static final long KEYS_BYTES_MIN = 4 << 20;

  private final ServiceContext context;
  private final LeaseRegistry registry;
  private final AttachedKeys attached;
  private final LeaseReads reads;
  private final LeaseClock clock;
  private final LeaseCheckpointer checkpointer;
  private final LeaderConfirmation confirmation;
  private final Lane lane;
  private final StatePublisher statePublisher;
  private final MemberStatus memberStatus;
  private final Consensus consensus;
  private final long keysBytesMax;

  LeaseRenewer(
      ServiceContext context,
      LeaseRegistry registry,
      AttachedKeys attached,
      LeaseReads reads,
      LeaseClock clock,
      LeaseCheckpointer checkpointer,
      LeaderConfirmation confirmation,
      Lane lane) {
    this.context = context;
    this.registry = registry;
    this.attached = attached;
    this.reads = reads;
    this.clock = clock;
    this.checkpointer = checkpointer;
    this.confirmation = confirmation;
    this.lane = lane;
    this.statePublisher = context.statePublisher();
    this.memberStatus = context.memberStatus();
    this.consensus = context.consensus();
    // Limit the total size of the keys in a response. As for other non-streaming responses, the
    // limit equals the memory of leases, which is an eighth of the memory budget.
    this.keysBytesMax = Math.max(KEYS_BYTES_MIN, context.options().memory().leaseBytes());
  }

  /** Whether this member is tracking lease deadlines, which only the leader does. */
  boolean isKeeping() {
    return clock.term() != 0;
  }

  /** Returns the request with which this member forwards a renewal, and vouches for its leader. */
  PeerRequest forwarded(long id) {
    return new PeerRequest.KeepAlive(id, memberStatus.memberId(), consensus.vouchedTerm());
  }

  /** Handles a renewal that another member forwards on behalf of a client. */
  CompletionStage<PeerResponse> serve(PeerRequest.KeepAlive request) {
    CompletableFuture<KeptAlive> kept = new CompletableFuture<>();
    Runnable notHere = () -> refuse(kept, new Reason.NotLeader());
    long term = clock.term();
    if (term != 0
        && term == request.vouchedTerm()
        && confirmation.isConfirmedBy(List.of(request.sender()), term)
        && leadsIn(term)) {
      renewAt(consensus.status().committedIndex(), request.lease(), 0, kept, notHere);
    } else if (term != 0) {
      renew(request.lease(), 0, kept, notHere);
    } else {
      notHere.run();
    }
    return kept.thenApply(renewed -> new PeerResponse.KeptAlive(renewed.ttlSeconds()));
  }

  /**
   * Handles another member's request for the remaining time of a lease. The requesting member
   * checks whether its client may see the keys.
   */
  CompletionStage<PeerResponse> serve(PeerRequest.TimeToLive request) {
    CompletableFuture<TimeToLive> found = new CompletableFuture<>();
    Runnable notHere = () -> refuse(found, new Reason.NotLeader());
    if (isKeeping()) {
      timeToLive(request.lease(), request.keys(), found, notHere);
    } else {
      notHere.run();
    }
    return found.thenApply(left ->
        new PeerResponse.TimeToLive(left.ttlSeconds(), left.grantedTtlSeconds(), left.keys()));
  }

  /**
   * Renews a lease.
   *
   * @param revision the revision for the header of the response
   * @param again called if this member has lost its leadership; {@code result} is then left
   *     incomplete
   */
  void renew(long id, long revision, CompletableFuture<KeptAlive> result, Runnable again) {
    // The lease must not expire while its renewal waits. Extending it is always safe.
    whenConfirmed(
        () -> clock.extend(id),
        result,
        again,
        index -> renewAt(index, id, revision, result, again));
  }

  /**
   * Reports the remaining time of a lease, with its keys if requested. This needs a confirmation
   * too: a deposed leader would report that a newer lease has expired.
   */
  void timeToLive(long id, boolean withKeys, CompletableFuture<TimeToLive> result, Runnable again) {
    Consumer<State> respond =
        state ->
            StoreFutures.relay(
                withKeys
                    ? reads.run(() -> findTimeToLive(id, true, state))
                    : findTimeToLive(id, false, state),
                result);
    whenConfirmed(() -> {}, result, again, index -> whenApplied(index, result, respond));
  }

  /**
   * Runs {@code action} with a read index, once a majority has confirmed that this member leads.
   */
  private void whenConfirmed(
      Runnable beforeWait, CompletableFuture<?> result, Runnable again, LongConsumer action) {
    long term = clock.term();
    long known = consensus.tryReadIndex();
    if (known != Consensus.NO_INDEX && leadsIn(term)) {
      action.accept(known); // A sole voter needs no confirmation.
      return;
    }
    beforeWait.run();
    lane.whenDone(
        confirmation.readIndex(),
        (index, failure) ->
            StoreFutures.run(
                result,
                () -> {
                  // A read index does not prove leadership: followers obtain one too.
                  if (!leadsIn(term)) {
                    again.run();
                  } else if (failure != null) {
                    refuse(result, new Reason.NotPrimaryLessor());
                  } else {
                    action.accept(index);
                  }
                }));
  }

  /**
   * Whether this member is the leader of {@code term}. Callers check this after receiving a read
   * index. A result of true then proves that this member was also the leader when it requested the
   * index (C16).
   */
  private boolean leadsIn(long term) {
    Leadership leadership = consensus.status().leadership();
    return leadership.self() && leadership.term() == term;
  }

  private void renewAt(
      long committed, long id, long revision, CompletableFuture<KeptAlive> result, Runnable again) {
    long awaited = registry.revocations().indexToAwait(id, committed);
    if (awaited <= statePublisher.state().appliedIndex()) {
      renew(id, revision, result, again, false);
    } else {
      clock.extend(id);
      whenApplied(awaited, result, _ -> renew(id, revision, result, again, false));
    }
  }

  private void renew(
      long id,
      long revision,
      CompletableFuture<KeptAlive> result,
      Runnable again,
      boolean applied) {
    long term = clock.term();
    switch (clock.renew(id)) {
      case Renewal.Renewed(long ttl, boolean checkpointed) -> {
        KeptAlive kept = new KeptAlive(memberStatus.header(revision), id, ttl);
        if (checkpointed) {
          lane.execute(() -> revertCheckpoint(kept, term, result, again));
        } else {
          result.complete(kept);
        }
      }
      case Renewal.Due(CompletionStage<Renewal> outcome) ->
          outcome.thenAccept(renewal ->
              StoreFutures.run(
                  result,
                  () -> {
                    if (renewal instanceof Renewal.Unknown) {
                      gone(id, revision, result);
                    } else {
                      again.run();
                    }
                  }));
      case Renewal.Unknown _ -> {
        if (applied) {
          gone(id, revision, result);
        } else {
          // The entry that grants the lease may be committed but not yet applied.
          whenApplied(
              consensus.status().committedIndex(),
              result,
              state -> renew(id, revision, result, again, true));
        }
      }
      case Renewal.NotLeading _ -> again.run();
    }
  }

  private void gone(long id, long revision, CompletableFuture<KeptAlive> result) {
    result.complete(new KeptAlive(memberStatus.header(revision), id, 0));
  }

  private void revertCheckpoint(
      KeptAlive kept, long term, CompletableFuture<KeptAlive> result, Runnable again) {
    checkpointer
        .revert(kept.id())
        .whenComplete((_, failure) -> {
          if (failure != null) {
            result.completeExceptionally(StoreFutures.cause(failure));
          } else if (leadsIn(term)) {
            result.complete(kept);
          } else {
            // Leadership has changed, so repeat the renewal. The new leader may already have
            // computed the lease's deadline from the old checkpoint.
            StoreFutures.run(result, again);
          }
        });
  }

  private CompletableFuture<TimeToLive> findTimeToLive(long id, boolean withKeys, State state) {
    Lease lease = registry.findLease(id);
    ResponseHeader header = memberStatus.header(state.revision());
    TimeToLive unknown = new TimeToLive(header, id, -1, 0, List.of());
    if (lease == null) {
      return CompletableFuture.completedFuture(unknown);
    }
    // Read the keys first, and the lease's deadline second. If the lease is revoked while the keys
    // are being read, the deadline will be missing, which reveals the revocation.
    List<Bytes> keys = withKeys ? findKeys(id) : List.of();
    Long left = clock.remainingMillis(id);
    if (left != null) {
      return CompletableFuture.completedFuture(
          new TimeToLive(header, id, left / 1000, lease.ttlSeconds(), keys));
    }
    // The lease has no deadline. Either it was revoked between the two look-ups, or this member is
    // no longer the leader.
    return isKeeping()
        ? CompletableFuture.completedFuture(unknown)
        : StoreFutures.refused(new Reason.LeaderChanged());
  }

  /**
   * The keys that are attached to a lease, in byte order.
   *
   * @throws StoreException if they take more memory than is allowed for a response
   */
  List<Bytes> findKeys(long id) {
    List<Bytes> keys = new ArrayList<>();
    long[] left = {keysBytesMax};
    boolean all =
        attached.allMatch(
            id,
            key -> {
              keys.add(key);
              left[0] -= KEY_BYTES + key.length();
              return left[0] >= 0;
            });
    if (!all) {
      throw new StoreException(new Reason.ResponsesExhausted());
    }
    return keys;
  }

  /**
   * Waits until the entry at {@code index} has been applied, and then runs {@code action}. Fails
   * {@code result} if the wait takes more than a second.
   */
  private void whenApplied(long index, CompletableFuture<?> result, Consumer<State> action) {
    CompletableFuture<@Nullable State> applied = new CompletableFuture<>();
    statePublisher.whenApplied(index, applied::isDone, applied::complete);
    Scheduler.@Nullable Cancellable timeout =
        applied.isDone()
            ? null
            : context.scheduler().after(APPLY_WAIT_NANOS, lane, () -> applied.complete(null));
    CompletionStage<@Nullable State> stage = applied;
    stage.thenAccept(state -> {
      if (timeout != null) {
        timeout.cancel();
      }
      if (state == null) {
        refuse(result, new Reason.TimedOut(Reason.TimedOut.Cause.APPLIED_INDEX));
      } else {
        StoreFutures.run(result, () -> action.accept(state));
      }
    });
  }

  private static void refuse(CompletableFuture<?> result, Reason reason) {
    result.completeExceptionally(new StoreException(reason));
  }
}
