// SPDX-License-Identifier: Apache-2.0
package io.cairn.internal.coordination;

import io.cairn.internal.Scale;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.memory.MemoryCharge;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Compare;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.TxnRequest;
import io.cairn.spi.store.TxnResult;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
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

  private record Departure(Caller caller, TxnRequest deletion, MemoryCharge charge) {}

  private final BiFunction<Caller, TxnRequest, CompletionStage<TxnResult>> txn;

  // These fields are guarded by this object's lock.
  private final Queue<Departure> queue = new ArrayDeque<>();
  private int inFlight;

  Departures(BiFunction<Caller, TxnRequest, CompletionStage<TxnResult>> txn) {
    this.txn = txn;
  }

  /**
   * Deletes {@code contender} on behalf of {@code caller}, unless another call has rewritten it.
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
                false,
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
    synchronized (this) {
      queue.add(new Departure(detached, deletion, charge));
    }
    sendQueued();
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

  /**
   * Sends a deletion. It fails only if the member stops; the key then lasts as long as its lease.
   */
  private CompletableFuture<?> send(Departure departure) {
    return txn.apply(departure.caller, departure.deletion)
        .toCompletableFuture()
        .handle((value, thrown) -> {
          departure.charge.close();
          synchronized (this) {
            return --inFlight;
          }
        });
  }

  private synchronized @Nullable Departure take() {
    if (queue.isEmpty() || inFlight >= Scale.count(IN_FLIGHT_MAX)) {
      return null;
    }
    inFlight++;
    return queue.remove();
  }
}
