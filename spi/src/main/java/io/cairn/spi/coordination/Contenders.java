// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.coordination;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Compare;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.RangeRequest.SortOrder;
import io.cairn.spi.store.RangeRequest.SortTarget;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.store.ResponseHeader;
import io.cairn.spi.store.StoreService;
import io.cairn.spi.store.TxnRequest;
import io.cairn.spi.store.TxnResult;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Queues the clients that contend for a named lock or election. Contenders are served in the order
 * in which their keys were created.
 *
 * <p>Calls with the same lease share a key, and the deletion by one call may arrive long after the
 * client has made the next. Two rules keep it from taking away a lock that is held. Every deletion
 * names the modification revision that its call has seen. And a call reports the lock as held only
 * at a revision that it has written itself.
 */
@ThreadSafe
final class Contenders {
  /** The TTL of the lease that is granted automatically if the client supplies none. */
  private static final long TTL_SECONDS = 60;

  private static final Bytes SEPARATOR = Bytes.utf8("/");

  private final StoreService store;
  private final Departures departures;

  Contenders(StoreService store) {
    this.store = store;
    this.departures = new Departures((caller, deletion) -> store.kv().txn(caller, deletion));
  }

  /**
   * A contender's place in the queue.
   *
   * @param name the prefix of the keys of all contenders
   * @param own the contender's key, as this call has written it, without the value
   * @param oldest whether the contender is first in the queue
   * @param header the header of the transaction that wrote the key
   */
  record Place(Bytes name, KeyValue own, boolean oldest, ResponseHeader header) {}

  /** Returns the key range that holds all contenders for {@code name}. */
  static KeyRange keys(Bytes name) {
    return KeyRange.prefix(joined(name, SEPARATOR));
  }

  /** Builds a request for the oldest key in a range. */
  static RangeRequest oldest(KeyRange keys) {
    return byCreation(keys, SortOrder.ASCEND, false, 0);
  }

  /** Builds a request for the contender directly ahead of {@code place} in the queue. */
  static RangeRequest predecessor(Place place) {
    return byCreation(
        KeyRange.prefix(place.name()), SortOrder.DESCEND, true, place.own().createRevision() - 1);
  }

  private static RangeRequest byCreation(
      KeyRange keys, SortOrder order, boolean keysOnly, long createdUpTo) {
    return new RangeRequest(
        keys, 1, 0, order, SortTarget.CREATE, false, keysOnly, false, 0, 0, 0, createdUpTo);
  }

  /**
   * Returns a contender's position in the queue for {@code name}, adding the contender if
   * necessary. The lease identifies the contender.
   *
   * @param value null to keep the value of an existing key
   */
  CompletionStage<Place> enter(Caller caller, Bytes name, long lease, @Nullable Bytes value) {
    if (lease == 0) {
      return store
          .lease()
          .grant(caller, 0, TTL_SECONDS)
          .thenCompose(granted -> enter(caller, name, granted.id(), value));
    }
    KeyRange all = keys(name);
    Bytes key = joined(all.key(), Bytes.utf8(Long.toHexString(lease)));
    // Omit the values, because the call would hold memory for them throughout the wait.
    RangeRequest written = withoutValue(key, false);
    RangeRequest first = byCreation(all, SortOrder.ASCEND, true, 0);
    PutRequest put =
        new PutRequest(key, value == null ? Bytes.EMPTY : value, lease, false, false, false);
    PutRequest touch = new PutRequest(key, Bytes.EMPTY, lease, false, true, false);
    TxnRequest entry =
        value == null
            ? new TxnRequest(
                List.of(createdAt(key, 0)),
                List.of(put, written, first),
                List.of(touch, written, first))
            : new TxnRequest(List.of(), List.of(put, written, first), List.of());
    return store
        .kv()
        .txn(caller, entry)
        .thenApply(entered -> {
          // A record without its value also lacks its lease.
          KeyValue found = KeyValueFormat.decode(firstRecord(entered, 1));
          KeyValue own =
              new KeyValue(
                  key,
                  found.createRevision(),
                  found.modRevision(),
                  found.version(),
                  Bytes.EMPTY,
                  lease);
          long oldest = KeyValueFormat.decode(firstRecord(entered, 2)).createRevision();
          return new Place(all.key(), own, own.createRevision() == oldest, entered.header());
        });
  }

  private static RangeRequest withoutValue(Bytes key, boolean serializable) {
    return new RangeRequest(
        KeyRange.single(key),
        0,
        0,
        SortOrder.NONE,
        SortTarget.KEY,
        serializable,
        true,
        false,
        0,
        0,
        0,
        0);
  }

  private static long modRevision(RangeResult found) {
    return found.kvs().isEmpty() ? 0 : KeyValueFormat.decode(found.kvs().getFirst()).modRevision();
  }

  private static Bytes firstRecord(TxnResult result, int index) {
    return ((RangeResult) result.results().get(index)).kvs().getFirst();
  }

  /**
   * Waits until the keys of all earlier contenders are gone, and then checks that this contender's
   * key still exists. If {@code wait} ends first, or an error occurs, the contender's key is
   * deleted.
   *
   * @param expired the error message if the contender's lease has expired meanwhile
   */
  CompletionStage<ResponseHeader> awaitTurn(
      Caller arrived, Caller.Call wait, Place place, String expired) {
    // As in etcd, a required leader is checked on arrival only. jetcd always requires one.
    Caller caller =
        arrived.requireLeader()
            ? new Caller(
                arrived.token(),
                arrived.certificateName(),
                false,
                arrived.viaGateway(),
                arrived.call())
            : arrived;
    CompletableFuture<ResponseHeader> turn = new CompletableFuture<>();
    wait.onEnd(() -> turn.cancel(false));
    var unused =
        new PredecessorWait(store, caller, wait, place)
            .start()
            .thenCompose(ignored -> confirmed(caller, place, expired))
            .whenComplete((header, failure) -> {
              if (failure == null) {
                turn.complete(header);
              } else {
                turn.completeExceptionally(failure);
              }
            });
    return turn.whenComplete((value, failure) -> {
      if (failure != null) {
        departures.add(caller, place.own());
      }
    });
  }

  private CompletionStage<ResponseHeader> confirmed(Caller caller, Place place, String expired) {
    return store
        .kv()
        .range(caller, withoutValue(place.own().key(), false))
        .thenCompose(found ->
            modRevision(found) == place.own().modRevision()
                ? CompletableFuture.completedFuture(found.header())
                : reclaim(caller, place.own(), expired));
  }

  /** Rewrites a key that another call has written since, unless it has been deleted. */
  private CompletionStage<ResponseHeader> reclaim(Caller caller, KeyValue own, String expired) {
    TxnRequest rewrite =
        new TxnRequest(
            List.of(createdAt(own.key(), own.createRevision())),
            List.of(new PutRequest(own.key(), Bytes.EMPTY, 0, false, true, true)),
            List.of());
    return store
        .kv()
        .txn(caller, rewrite)
        .thenApply(done -> {
          if (!done.succeeded()) {
            throw new CoordinationException(expired);
          }
          return done.header();
        });
  }

  /**
   * Deletes {@code key} if the {@code conditions} hold. This member's copy of the key may be
   * outdated, which costs another attempt. A call that has been abandoned makes none.
   */
  CompletionStage<TxnResult> release(Caller caller, Bytes key, List<Compare> conditions) {
    return store
        .kv()
        .range(caller, withoutValue(key, true))
        .thenCompose(found -> release(caller, key, conditions, modRevision(found)));
  }

  private CompletionStage<TxnResult> release(
      Caller caller, Bytes key, List<Compare> conditions, long seen) {
    List<Compare> all = new ArrayList<>(conditions);
    all.add(hasRevision(key, Compare.Target.MOD, seen));
    TxnRequest deletion =
        new TxnRequest(
            all,
            List.of(new DeleteRequest(KeyRange.single(key), false)),
            List.of(withoutValue(key, false)));
    return store
        .kv()
        .txn(caller, deletion)
        .thenCompose(done -> {
          long actual =
              done.results().getFirst() instanceof RangeResult found ? modRevision(found) : seen;
          return actual == seen
              ? CompletableFuture.completedFuture(done)
              : release(caller, key, conditions, actual);
        });
  }

  /**
   * Builds a comparison that holds if {@code key} was created at {@code revision}. With revision 0,
   * it holds if the key does not exist.
   */
  static Compare createdAt(Bytes key, long revision) {
    return hasRevision(key, Compare.Target.CREATE, revision);
  }

  static Compare hasRevision(Bytes key, Compare.Target which, long revision) {
    return new Compare(
        Compare.Result.EQUAL,
        which,
        KeyRange.single(key),
        new Compare.Operand.Numeric(which, revision));
  }

  private static Bytes joined(Bytes head, Bytes tail) {
    byte[] both = new byte[head.length() + tail.length()];
    head.copyTo(both, 0);
    tail.copyTo(both, head.length());
    return Bytes.of(both);
  }
}
