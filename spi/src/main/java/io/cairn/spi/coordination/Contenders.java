// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.coordination;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Compare;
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
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Queues the clients that contend for a named lock or election. Contenders are served in the order
 * in which their keys were created.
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
   * @param own the contender's key, as it was when the contender arrived
   * @param oldest whether the contender is first in the queue
   * @param header the header of the transaction that found or created the key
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
   */
  CompletionStage<Place> enter(Caller caller, Bytes name, long lease, Bytes value) {
    if (lease == 0) {
      return store
          .lease()
          .grant(caller, 0, TTL_SECONDS)
          .thenCompose(granted -> enter(caller, name, granted.id(), value));
    }
    KeyRange all = keys(name);
    Bytes key = joined(all.key(), Bytes.utf8(Long.toHexString(lease)));
    PutRequest put = new PutRequest(key, value, lease, false, false, false);
    RangeRequest own = RangeRequest.of(KeyRange.single(key));
    // Omit the value, because the call would hold memory for it throughout the wait.
    RangeRequest first = byCreation(all, SortOrder.ASCEND, true, 0);
    TxnRequest entry =
        new TxnRequest(List.of(createdAt(key, 0)), List.of(put, first), List.of(own, first));
    return departures
        .finishNow(key)
        .thenCompose(ignored -> store.kv().txn(caller, entry))
        .thenCompose(entered -> {
          Place place = place(all.key(), put, entered);
          return entered.succeeded() || place.oldest()
              ? CompletableFuture.completedFuture(place)
              : takeOver(caller, name, put, place);
        });
  }

  /**
   * Rewrites the key of an earlier wait, so that the end of that wait does not delete it. A client
   * repeats its call on another member, and the first may notice the lost connection much later.
   */
  private CompletionStage<Place> takeOver(Caller caller, Bytes name, PutRequest put, Place place) {
    long created = place.own().createRevision();
    TxnRequest rewrite =
        new TxnRequest(
            List.of(createdAt(put.key(), created)),
            List.of(put, RangeRequest.of(KeyRange.single(put.key()))),
            List.of());
    return store
        .kv()
        .txn(caller, rewrite)
        .thenCompose(done -> {
          if (!done.succeeded()) {
            return enter(caller, name, put.lease(), put.value());
          }
          KeyValue own = KeyValueFormat.decode(firstRecord(done, 1).compact());
          return CompletableFuture.completedFuture(
              new Place(place.name(), own, false, done.header()));
        });
  }

  private static Place place(Bytes name, PutRequest put, TxnResult entered) {
    KeyValue own =
        entered.succeeded()
            ? new KeyValue(
                put.key(),
                entered.header().revision(),
                entered.header().revision(),
                1,
                put.value(),
                put.lease())
            : KeyValueFormat.decode(firstRecord(entered, 0).compact());
    boolean oldest =
        KeyValueFormat.decode(firstRecord(entered, 1)).createRevision() == own.createRevision();
    return new Place(name, own, oldest, entered.header());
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
        .range(caller, RangeRequest.of(KeyRange.single(place.own().key())))
        .thenApply(found -> {
          if (found.kvs().isEmpty()
              || KeyValueFormat.decode(found.kvs().getFirst()).createRevision()
                  != place.own().createRevision()) {
            throw new CoordinationException(expired);
          }
          return found.header();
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
