// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import static io.cairn.spi.store.Caller.LOCAL;

import io.cairn.operations.ToolException;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Compare;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.TxnRequest;
import io.cairn.spi.store.TxnResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a transaction that got no response from taking effect later.
 *
 * <p>Most transactions need no help, because {@link Revision#notApplied} never holds again. One
 * that only creates keys is different: after their deletion, no comparison can tell the store from
 * what it was before. Such a transaction therefore also reads the target's oldest revision.
 * Compacting that one revision makes it fail for ever, and creates no revision. This happens only
 * for a write in doubt: before its key is deleted, and before a switch.
 */
@ThreadSafe
final class LateWrites {
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private final Host host;
  private final Side target;
  private final Claim claim;
  private final Compactions compactions;
  private final AtomicInteger inFlight = new AtomicInteger();
  private final Signal responded;

  /** For the first key of each write in doubt, the revision that the write reads. */
  private final Map<Bytes, Long> doubts = new ConcurrentHashMap<>();

  LateWrites(Host host, Side target, Claim claim, Compactions compactions) {
    this.host = host;
    this.target = target;
    this.claim = claim;
    this.compactions = compactions;
    responded = new Signal(host);
  }

  /**
   * Returns the revision for writes to read. The claim is checked afterwards, so a successor knows
   * that this run reads nothing newer than what the successor finds.
   */
  long checkClaim() throws ToolException, InterruptedException {
    long oldest = compactions.ofTarget();
    doubts.values().removeIf(read -> read < oldest);
    claim.check();
    return oldest;
  }

  /** Sends the transaction of {@code revision}. {@code oldest} comes from {@link #checkClaim}. */
  CompletionStage<TxnResult> send(
      Revision revision, List<Compare> guards, List<Operation> operations, long oldest) {
    if (!revision.onlyCreates()) {
      return target.store().kv().txn(LOCAL, new TxnRequest(guards, operations, List.of()));
    }
    // The read is nested, because the other members of etcd would skip it at the top level
    // (removeNeedlessRangeReqs), and execute a transaction that this member refuses.
    List<Operation> all = new ArrayList<>(operations);
    all.addFirst(new TxnRequest(List.of(), List.of(Side.readAt(oldest)), List.of()));
    inFlight.incrementAndGet();
    return target
        .store()
        .kv()
        .txn(LOCAL, new TxnRequest(guards, all, List.of()))
        .whenComplete((_, failure) -> {
          if (failure != null && !isFinal(Side.reason(failure))) {
            doubts.merge(revision.witness().key().compact(), oldest, Math::max);
          }
          inFlight.decrementAndGet();
          responded.raise();
        });
  }

  /** Whether a write in doubt could succeed again after {@code revision}. */
  boolean wouldRevive(Revision revision) {
    return !doubts.isEmpty()
        && revision.changes().stream()
            .anyMatch(change -> !Revision.isPut(change) && doubts.containsKey(change.key()));
  }

  /** Voids this run's writes in doubt. */
  void voidOwn() throws InterruptedException {
    long newest = doubts.values().stream().max(Long::compare).orElse(0L);
    compactions.discard(newest);
    doubts.values().removeIf(read -> read <= newest);
  }

  /** Voids the writes that earlier runs may have left. The target must have caught up. */
  void voidInherited() throws InterruptedException {
    // A follower that has just been displaced is about to remove its mark.
    for (long beganNanos = host.nanos();
        claim.hasUnsettledPredecessor();
        host.sleep(POLL_INTERVAL)) {
      if (host.since(beganNanos).compareTo(RESPONSE_TIMEOUT) > 0) {
        // A write reads a revision before its own, so none reads the current one.
        compactions.discard(Math.min(compactions.ofTarget(), target.revision() - 1));
        return;
      }
    }
  }

  /** Waits briefly for responses, and returns whether no write of this run can still act. */
  boolean isSettled() throws InterruptedException {
    return responded.await(() -> inFlight.get() == 0, RESPONSE_TIMEOUT) && doubts.isEmpty();
  }

  /** Whether a request that has failed for this reason cannot be executed later. */
  private static boolean isFinal(@Nullable Reason reason) {
    return reason instanceof Reason.Compacted
        || reason instanceof Reason.NoLeader
        || reason instanceof Reason.LeaseNotFound
        || reason instanceof Reason.NoSpace
        || reason instanceof Reason.RequestTooLarge
        || reason instanceof Reason.TooManyOperations;
  }
}
