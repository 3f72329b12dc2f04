// SPDX-License-Identifier: Apache-2.0
package io.cairn.internal.coordination;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.memory.MemoryCharge;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.EventFormat;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.ResponseHeader;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.WatchMessage;
import io.cairn.spi.store.WatchRequest;
import io.cairn.spi.store.WatchService;
import io.cairn.spi.store.WatchStream;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Delivers the changes to a key range, one for each call of {@link #next}. */
@OnLane("caller")
final class KeyChanges implements AutoCloseable {
  /** The memory overhead of a buffered change, excluding its key and value. */
  private static final int CHANGE_BYTES = 160;

  private final Executor lane;
  private final WatchStream stream;

  /** The changes from the last watch message that {@link #next} has not returned yet. */
  private final Queue<Change> changes = new ArrayDeque<>();

  private final MemoryCharge charge;

  private @Nullable CompletableFuture<Change> asked;
  private boolean closed;

  /**
   * A put or deletion of one key.
   *
   * @param header the header of the message that reported the change
   * @param kv the key-value; for a deletion, only the key and the revision
   */
  record Change(ResponseHeader header, KeyValue kv, boolean deletion) {}

  /** Watches {@code keys} on behalf of {@code caller}, starting at {@code revision}. */
  KeyChanges(WatchService watch, Caller caller, KeyRange keys, long revision) {
    this(watch, caller, caller.call(), keys, revision, false);
  }

  private KeyChanges(
      WatchService watch,
      Caller caller,
      Caller.Call wait,
      KeyRange keys,
      long revision,
      boolean noPut) {
    this.lane = wait.executor();
    this.charge = wait.memory().newCharge();
    this.stream = watch.open(caller, this::wake);
    stream.create(WatchRequest.of(keys, revision).withFilters(noPut, false));
  }

  /** Watches only the deletions of {@code keys}. */
  static KeyChanges ofDeletions(
      WatchService watch, Caller caller, Caller.Call wait, KeyRange keys, long revision) {
    return new KeyChanges(watch, caller, wait, keys, revision, true);
  }

  private void wake() {
    lane.execute(this::pull);
  }

  /** Returns the next change. Only one call may be pending at a time. */
  CompletionStage<Change> next() {
    CompletableFuture<Change> next = new CompletableFuture<>();
    asked = next;
    pull();
    return next;
  }

  private void pull() {
    CompletableFuture<Change> next = asked;
    if (next == null || closed) {
      return;
    }
    try {
      while (changes.isEmpty()) {
        WatchMessage message = stream.next();
        if (message == null) {
          return;
        }
        take(message);
      }
    } catch (StoreException failure) {
      asked = null;
      next.completeExceptionally(failure);
      return;
    }
    asked = null;
    Change first = changes.remove();
    if (changes.isEmpty()) {
      charge.close();
    }
    next.complete(first);
  }

  private void take(WatchMessage message) {
    switch (message) {
      case WatchMessage.Events events -> {
        for (Bytes run : events.runs()) {
          EventFormat.forEach(run, (deletion, kv, previous) -> keep(events.header(), kv, deletion));
        }
      }
      case WatchMessage.Refused refused -> throw new StoreException(refused.reason());
      case WatchMessage.Canceled ended ->
          throw new StoreException(
              Objects.requireNonNullElseGet(
                  ended.reason(), () -> new Reason.Compacted(ended.compactRevision())));
      case WatchMessage.Created ignored -> {}
      case WatchMessage.Progress ignored -> {}
    }
  }

  /**
   * Buffers a copy of a change. {@code kv} is a slice of a large array in the store, so retaining
   * the slice would keep the whole array in memory.
   */
  private void keep(ResponseHeader header, Bytes kv, boolean deletion) {
    if (!charge.tryAdd(CHANGE_BYTES + kv.length())) {
      throw new StoreException(new Reason.ClientMemoryExhausted());
    }
    changes.add(new Change(header, KeyValueFormat.decode(kv.compact()), deletion));
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      stream.close();
      changes.clear();
      charge.close();
    }
  }
}
