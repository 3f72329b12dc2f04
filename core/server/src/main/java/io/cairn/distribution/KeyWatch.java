// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.EventFormat;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.WatchMessage;
import io.cairn.spi.store.WatchRequest;
import io.cairn.spi.store.WatchService;
import io.cairn.spi.store.WatchStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Notifies a listener of every change to a range of keys, exactly once and in order.
 *
 * <p>The listener runs on a dedicated thread and may block: the store keeps only revision numbers
 * for a slow listener, not values. If a compaction removes events that a slow listener has not
 * received yet, or if the listener throws, the watch ends. {@link #ended} then reports the cause.
 * The cause is also passed to the thread's uncaught exception handler, which prints it by default.
 */
public final class KeyWatch implements AutoCloseable {
  /**
   * A change of one key.
   *
   * @param deletion whether the key was deleted; otherwise it was put
   * @param kv the key with its new value; for a deletion, only the key and the revision
   */
  public record Change(boolean deletion, KeyValue kv) {}

  private final Consumer<Change> listener;
  private final WatchStream stream;
  // Wakes the watch thread. The store releases a permit when a message may be available; close()
  // also releases one.
  private final Semaphore wakes = new Semaphore(0);
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final Thread thread;
  // Written by the closing thread and read by the watch thread. The closing thread then joins the
  // watch thread.
  private volatile boolean closed;

  /**
   * Creates the watch and blocks until it is established, so that the listener sees all later
   * changes.
   */
  KeyWatch(WatchService watches, KeyRange keys, Consumer<Change> listener) {
    this.listener = listener;
    stream = watches.open(Caller.LOCAL, wakes::release);
    stream.create(WatchRequest.of(keys, 0));
    take(await());
    thread = Thread.ofPlatform().name("cairn-key-watch").daemon().start(this::run);
  }

  /**
   * Completes when the listener will not be called again. It completes normally if the watch was
   * closed, and exceptionally otherwise.
   */
  public CompletionStage<Void> ended() {
    return ended.minimalCompletionStage();
  }

  boolean hasEnded() {
    return ended.isDone();
  }

  /**
   * Cancels the watch and waits for the listener to return. A call from the listener itself does
   * not wait.
   */
  @Override
  public void close() {
    closed = true;
    wakes.release();
    if (!Thread.currentThread().equals(thread)) {
      var _ = ended.handle((_, _) -> true).join();
    }
  }

  private void run() {
    try (stream) {
      for (WatchMessage message = await(); message != null; message = await()) {
        take(message);
      }
      ended.complete(null);
    } catch (RuntimeException | Error e) {
      ended.completeExceptionally(e);
      throw e;
    }
  }

  /** Waits for the next message. Returns null once the watch is closed. */
  private @Nullable WatchMessage await() {
    while (!closed) {
      WatchMessage message = stream.next();
      if (message != null) {
        return message;
      }
      wakes.acquireUninterruptibly();
      var _ = wakes.drainPermits();
    }
    return null;
  }

  private void take(@Nullable WatchMessage message) {
    switch (message) {
      case null -> {}
      case WatchMessage.Created _, WatchMessage.Progress _ -> {}
      case WatchMessage.Refused refused -> throw new StoreException(refused.reason());
      case WatchMessage.Canceled canceled -> {
        Reason reason = canceled.reason();
        throw new StoreException(
            reason == null ? new Reason.Compacted(canceled.compactRevision()) : reason);
      }
      case WatchMessage.Events events ->
          events.runs().forEach(run -> EventFormat.forEach(run, this::tell));
    }
  }

  private void tell(boolean deletion, Bytes kv, Bytes previous) {
    if (!closed) {
      listener.accept(new Change(deletion, KeyValueFormat.decode(kv)));
    }
  }
}
