// SPDX-License-Identifier: Apache-2.0
package io.cairn.internal.coordination;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Compare;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.RangeRequest.SortOrder;
import io.cairn.spi.store.RangeRequest.SortTarget;
import io.cairn.spi.store.RangeResult;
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

  /** Returns the key range that holds all contenders for {@code name}. */
  static KeyRange keys(Bytes name) {
    return KeyRange.prefix(joined(name, SEPARATOR));
  }

  /** Builds a request for the oldest key in a range. */
  static RangeRequest oldest(KeyRange keys) {
    return byCreation(keys, SortOrder.ASCEND, false, 0);
  }

  /** Like {@link #oldest}, but omits the value. */
  static RangeRequest oldestKey(KeyRange keys) {
    return byCreation(keys, SortOrder.ASCEND, true, 0);
  }

  /** Builds a request for the contender directly ahead of {@code own} in the queue. */
  static RangeRequest predecessor(KeyRange keys, KeyValue own) {
    return byCreation(keys, SortOrder.DESCEND, true, own.createRevision() - 1);
  }

  private static RangeRequest byCreation(
      KeyRange keys, SortOrder order, boolean keysOnly, long createdUpTo) {
    return RangeRequest.of(keys)
        .withLimit(1)
        .withOrder(order, SortTarget.CREATE)
        .withKeysOnly(keysOnly)
        .withCreateRevisions(0, createdUpTo);
  }

  /** Runs a {@link Contender}. The lease identifies it; 0 stands for a new one. */
  CompletionStage<Contender.Place> contend(
      Caller caller,
      Caller.Call wait,
      Bytes name,
      long lease,
      @Nullable Bytes value,
      String expired) {
    return lease == 0
        ? store
            .lease()
            .grant(caller, 0, TTL_SECONDS)
            .thenCompose(granted -> contend(caller, wait, name, granted.id(), value, expired))
        : new Contender(store, departures, caller, wait, name, lease).contend(value, expired);
  }

  static RangeRequest withoutValue(Bytes key, boolean serializable) {
    return RangeRequest.of(KeyRange.single(key)).withSerializable(serializable).withKeysOnly(true);
  }

  static long modRevision(RangeResult found) {
    return found.kvs().isEmpty() ? 0 : KeyValueFormat.decode(found.kvs().getFirst()).modRevision();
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

  static Bytes joined(Bytes head, Bytes tail) {
    byte[] both = new byte[head.length() + tail.length()];
    head.copyTo(both, 0);
    tail.copyTo(both, head.length());
    return Bytes.of(both);
  }
}
