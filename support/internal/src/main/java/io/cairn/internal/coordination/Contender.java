// SPDX-License-Identifier: Apache-2.0
package io.cairn.internal.coordination;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Compare;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.ResponseHeader;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.StoreService;
import io.cairn.spi.store.TxnRequest;
import io.cairn.spi.store.TxnResult;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * One call for a lock or a leadership. It ends in one place: either it reports its turn, or it
 * fails and its key is withdrawn, even if the write of that key is applied only afterwards.
 *
 * <p>Calls with the same lease share a key, and the deletion by one call may arrive long after the
 * client has made the next. Three rules keep it from taking away a lock that is held. Every
 * deletion names the modification revision that its call has seen. A call reports its turn only at
 * a revision that it has written itself. And it does not withdraw a key that was first in the queue
 * before its write, because an earlier call may have reported that turn.
 */
@ThreadSafe
final class Contender {
  /**
   * The key as this call has written it.
   *
   * @param own lacks the value
   * @param isFirst whether no older key was in the queue
   */
  record Place(KeyValue own, boolean isFirst, ResponseHeader header) {}

  private final StoreService store;
  private final Departures departures;
  private final Caller caller;
  private final Caller.Call wait;
  private final KeyRange queue;
  private final Bytes key;
  private final long lease;
  private final CompletableFuture<Place> outcome = new CompletableFuture<>();

  /** The last write, if a failure must undo it. This object's lock guards the field. */
  private @Nullable KeyValue withdrawable;

  /** Creates a contender that gives up when {@code wait} or the caller's own call ends. */
  Contender(
      StoreService store,
      Departures departures,
      Caller caller,
      Caller.Call wait,
      Bytes name,
      long lease) {
    this.store = store;
    this.departures = departures;
    this.wait = wait;
    this.queue = Contenders.keys(name);
    this.key = Contenders.joined(queue.key(), Bytes.utf8(Long.toHexString(lease)));
    this.lease = lease;
    this.caller = WaitingCall.wrap(caller, this);
  }

  Bytes key() {
    return key;
  }

  /**
   * Joins the queue, and waits until all older keys are gone.
   *
   * @param value null to keep the value of an existing key
   * @param expired the error message if the key is deleted meanwhile
   */
  CompletionStage<Place> contend(@Nullable Bytes value, String expired) {
    caller.call().onEnd(() -> outcome.cancel(false));
    var unused =
        enter(value)
            .thenCompose(place ->
                place.isFirst() ? CompletableFuture.completedFuture(place) : await(place, expired))
            .whenComplete((place, failure) -> {
              if (failure != null) {
                outcome.completeExceptionally(failure);
              } else if (caller.call().isAbandoned()) {
                outcome.completeExceptionally(new StoreException(new Reason.RequestCanceled()));
              } else {
                outcome.complete(place);
              }
            });
    return outcome.whenComplete((place, failure) -> withdrawIfFailed());
  }

  /**
   * Rewrites an existing key only in a second step, which an abandoned call does not take.
   * Otherwise two calls that time out during one stall would each leave the key to the other.
   */
  private CompletionStage<Place> enter(@Nullable Bytes value) {
    List<Compare> isAbsent = List.of(Contenders.createdAt(key, 0));
    List<Operation> create =
        thenLocate(
            new PutRequest(key, value == null ? Bytes.EMPTY : value, lease, false, false, false));
    List<Operation> rewrite =
        value == null
            ? thenLocate(new PutRequest(key, Bytes.EMPTY, lease, false, true, false))
            : create;
    return write(caller, new TxnRequest(isAbsent, create, List.of()))
        .thenCompose(first ->
            first.succeeded()
                ? CompletableFuture.completedFuture(first)
                : write(caller, new TxnRequest(isAbsent, create, rewrite)))
        .thenApply(this::placeAfter);
  }

  private CompletionStage<Place> await(Place place, String expired) {
    // As in etcd, a required leader is checked on arrival only. jetcd always requires one.
    Caller patient =
        caller.requireLeader()
            ? new Caller(
                caller.token(), caller.certificateName(), false, caller.viaGateway(), caller.call())
            : caller;
    wait.onEnd(() -> outcome.cancel(false));
    return new PredecessorWait(store, patient, wait, Contenders.predecessor(queue, place.own()))
        .start()
        .thenCompose(ignored -> store.kv().range(patient, Contenders.withoutValue(key, false)))
        .thenCompose(found ->
            Contenders.modRevision(found) == place.own().modRevision()
                ? CompletableFuture.completedFuture(new Place(place.own(), true, found.header()))
                : reclaim(patient, place.own(), expired));
  }

  /** Rewrites a key that another call has written since, unless it has been deleted. */
  private CompletionStage<Place> reclaim(Caller patient, KeyValue own, String expired) {
    TxnRequest rewrite =
        new TxnRequest(
            List.of(Contenders.createdAt(key, own.createRevision())),
            thenLocate(new PutRequest(key, Bytes.EMPTY, 0, false, true, true)),
            List.of());
    return write(patient, rewrite)
        .thenApply(done -> {
          if (!done.succeeded()) {
            throw new CoordinationException(expired);
          }
          return placeAfter(done);
        });
  }

  /** Omits the values, because the call would hold memory for them throughout the wait. */
  private List<Operation> thenLocate(PutRequest put) {
    return List.of(put, Contenders.withoutValue(key, false), Contenders.oldestKey(queue));
  }

  private Place placeAfter(TxnResult write) {
    KeyValue own = firstRecord(write, 1);
    // A record without its value also lacks its lease.
    return new Place(
        new KeyValue(
            key, own.createRevision(), own.modRevision(), own.version(), Bytes.EMPTY, lease),
        own.createRevision() == firstRecord(write, 2).createRevision(),
        write.header());
  }

  private static KeyValue firstRecord(TxnResult result, int index) {
    return KeyValueFormat.decode(((RangeResult) result.results().get(index)).kvs().getFirst());
  }

  private CompletionStage<TxnResult> write(Caller as, TxnRequest request) {
    return store
        .kv()
        .txn(as, request)
        .thenApply(result -> {
          applied(result);
          return result;
        });
  }

  /** Takes the result of each transaction, before or after the call has ended. */
  void applied(TxnResult result) {
    if (!result.results().isEmpty()) {
      Place place = placeAfter(result);
      synchronized (this) {
        withdrawable = place.isFirst() && place.own().version() > 1 ? null : place.own();
      }
      withdrawIfFailed();
    }
  }

  private void withdrawIfFailed() {
    KeyValue written;
    synchronized (this) {
      if (withdrawable == null || !outcome.isCompletedExceptionally()) {
        return;
      }
      written = withdrawable;
      withdrawable = null;
    }
    departures.add(caller, written);
  }
}
