// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.coordination;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.memory.MemoryCharge;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.TxnRequest;
import io.cairn.spi.store.TxnResult;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the keys of contenders that have stopped waiting, a limited number at a time.
 *
 * <p>A connection that closes can end thousands of waits at once. Their deletions would overflow
 * the store's queue of writes, so that they and the writes of other clients would be refused.
 */
@ThreadSafe
final class Departures {
  static final int IN_FLIGHT_MAX = 256;

  /** The memory for the objects of a queued deletion, without its key and token. */
  private static final int DEPARTURE_BYTES = 384;

  private record Departure(Caller caller, TxnRequest deletion, MemoryCharge charge) {}

  private final BiFunction<Caller, TxnRequest, CompletionStage<TxnResult>> txn;

  // Both are guarded by this.
  private final SequencedMap<Bytes, Departure> queue = new LinkedHashMap<>();
  private int inFlight;

  Departures(BiFunction<Caller, TxnRequest, CompletionStage<TxnResult>> txn) {
    this.txn = txn;
  }

  /**
   * Deletes {@code contender} with the permissions of {@code caller}, whose call may have ended.
   */
  void add(Caller caller, KeyValue contender) {
    String token = caller.token();
    Caller detached =
        new Caller(
            token,
            caller.certificateName(),
            caller.requireLeader(),
            caller.viaGateway(),
            Caller.Call.ENDLESS);
    KeyRange key = KeyRange.single(contender.key().compact());
    TxnRequest deletion =
        new TxnRequest(
            List.of(Contenders.createdAt(key.key(), contender.createRevision())),
            List.of(new DeleteRequest(key, false)),
            List.of());
    MemoryCharge charge = caller.call().memory().newLastingCharge();
    charge.set(DEPARTURE_BYTES + key.key().length() + (token == null ? 0L : token.length()));
    release(replace(key.key(), new Departure(detached, deletion, charge)));
    send();
  }

  /** Keeps {@code key} if its deletion is still queued, because its contender waits again. */
  void cancel(Bytes key) {
    release(replace(key, null));
  }

  private void send() {
    for (Departure each = take(); each != null; each = take()) {
      Departure next = each;
      // A key whose deletion fails is deleted when its lease expires.
      CompletableFuture<?> sent = txn.apply(next.caller, next.deletion).toCompletableFuture();
      if (sent.isDone()) {
        finish(next); // The loop continues, so a run of refusals does not deepen the stack.
      } else {
        var _ =
            sent.whenComplete((_, _) -> {
              finish(next);
              send();
            });
      }
    }
  }

  private void finish(Departure departure) {
    release(departure);
    synchronized (this) {
      inFlight--;
    }
  }

  private synchronized @Nullable Departure replace(Bytes key, @Nullable Departure departure) {
    return departure == null ? queue.remove(key) : queue.put(key, departure);
  }

  private synchronized @Nullable Departure take() {
    if (queue.isEmpty() || inFlight == IN_FLIGHT_MAX) {
      return null;
    }
    inFlight++;
    return queue.pollFirstEntry().getValue();
  }

  private static void release(@Nullable Departure departure) {
    if (departure != null) {
      departure.charge.close();
    }
  }
}
