// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.coordination;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.memory.MemoryCharge;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Compare;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.TxnRequest;
import io.cairn.spi.store.TxnResult;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the keys of contenders that have stopped waiting, a limited number at a time.
 *
 * <p>Closing one connection can cancel thousands of waits at once. Without a limit, the resulting
 * deletions would overflow the store's write queue. The store would then refuse both the deletions
 * and the writes of other clients.
 */
@ThreadSafe
final class Departures {
  static final int IN_FLIGHT_MAX = 256;

  /** The memory overhead of a queued deletion, excluding its key and token. */
  private static final int DEPARTURE_BYTES = 384;

  private record Departure(
      Bytes key,
      Caller caller,
      TxnRequest deletion,
      MemoryCharge charge,
      CompletableFuture<Void> finished) {}

  private final BiFunction<Caller, TxnRequest, CompletionStage<TxnResult>> txn;

  // These fields are guarded by this object's lock.
  private final SequencedMap<Bytes, Departure> queue = new LinkedHashMap<>();
  private final Map<Bytes, Departure> inFlight = new LinkedHashMap<>();

  /**
   * The number of deletions in flight. There may be several for one key, because calls with the
   * same lease share a key, and each call can send a deletion when it stops waiting.
   */
  private int inFlightCount;

  Departures(BiFunction<Caller, TxnRequest, CompletionStage<TxnResult>> txn) {
    this.txn = txn;
  }

  /**
   * Deletes {@code contender} with the permissions of {@code caller}, unless a later wait has
   * rewritten it. The deletion is sent even if the original call has already ended.
   */
  @SuppressWarnings("ReferenceEquality") // Only Caller.LOCAL stands for the process itself.
  void add(Caller caller, KeyValue contender) {
    String token = caller.token();
    // A copy of Caller.LOCAL would not have its permissions.
    Caller detached =
        caller == Caller.LOCAL
            ? caller
            : new Caller(
                token,
                caller.certificateName(),
                caller.requireLeader(),
                caller.viaGateway(),
                new Withdrawal(caller.call().remoteAddress()));
    KeyRange key = KeyRange.single(contender.key().compact());
    TxnRequest deletion =
        new TxnRequest(
            List.of(Contenders.hasRevision(key.key(), Compare.Target.MOD, contender.modRevision())),
            List.of(new DeleteRequest(key, false)),
            List.of());
    MemoryCharge charge = caller.call().memory().newLastingCharge();
    charge.set(DEPARTURE_BYTES + key.key().length() + (token == null ? 0L : token.length()));
    release(
        enqueue(new Departure(key.key(), detached, deletion, charge, new CompletableFuture<>())));
    sendQueued();
  }

  /**
   * Sends the deletion of {@code key} at once if that deletion is queued. The stage completes when
   * the deletion has finished. A contender that reuses the key must first wait for this stage.
   * Otherwise the old deletion could remove the key while the contender is using it.
   *
   * <p>Cancelling the deletion instead would be unsafe, because the contender has not been
   * authenticated yet.
   */
  CompletionStage<?> finishNow(Bytes key) {
    Departure queued;
    synchronized (this) {
      queued = queue.remove(key);
      if (queued == null) {
        Departure sent = inFlight.get(key);
        return sent == null ? CompletableFuture.completedFuture(null) : sent.finished;
      }
      begin(queued);
    }
    var unused = send(queued).thenRun(this::sendQueued);
    return queued.finished;
  }

  private void sendQueued() {
    for (Departure next = take(); next != null; next = take()) {
      CompletableFuture<?> finished = send(next);
      // Register a callback only if the deletion is still in flight. On a completed future, the
      // callback would call this method again at once. A series of deletions that are refused
      // immediately would then recurse deeper and deeper.
      if (!finished.isDone()) {
        var unused = finished.thenRun(this::sendQueued);
      }
    }
  }

  /** Sends a deletion. If the deletion fails, the key is deleted when its lease expires. */
  private CompletableFuture<?> send(Departure departure) {
    var unused =
        txn.apply(departure.caller, departure.deletion)
            .whenComplete((value, thrown) -> finish(departure));
    return departure.finished;
  }

  private void finish(Departure departure) {
    release(departure);
    synchronized (this) {
      inFlight.remove(departure.key, departure);
      inFlightCount--;
    }
    departure.finished.complete(null);
  }

  private synchronized @Nullable Departure enqueue(Departure departure) {
    return queue.put(departure.key, departure);
  }

  private synchronized @Nullable Departure take() {
    if (queue.isEmpty() || inFlightCount >= IN_FLIGHT_MAX) {
      return null;
    }
    Departure first = queue.pollFirstEntry().getValue();
    begin(first);
    return first;
  }

  private void begin(Departure departure) {
    inFlight.put(departure.key, departure);
    inFlightCount++;
  }

  private static void release(@Nullable Departure departure) {
    if (departure != null) {
      departure.charge.close();
    }
  }
}
