// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.remote;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.EventFormat;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.ResponseHeader;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.WatchMessage;
import io.cairn.spi.store.WatchRequest;
import io.cairn.spi.store.WatchStream;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * One watcher on a shared stream, which looks like a stream of its own to its reader.
 *
 * <p>A shared stream cannot wait for one reader. If too much is unread, the watcher is cancelled
 * with {@code ResponsesExhausted}. The reader gets the messages up to that point, and then
 * subscribes again.
 *
 * <p>No lock is shared with the reader, which may be a virtual thread that gets no processor.
 */
@OnLane("cairn-client-io")
final class Subscription implements WatchStream {
  private static final long UNREAD_BYTES_MAX = 8 << 20;
  private static final int MESSAGE_OVERHEAD_BYTES = 256;

  private record Unread(WatchMessage message, long bytes) {}

  private final SharedWatches watches;
  private final Loop loop;
  private final Runnable wake;

  // The loop adds to these, and the reader takes. The loop sets the failure after the last message.
  private final Queue<Unread> unread = new ConcurrentLinkedQueue<>();
  private final AtomicLong unreadBytes = new AtomicLong();
  private volatile @Nullable Failure failure;

  private @Nullable SharedWatchStream stream;
  private int streams;
  private boolean isClosed;
  private long firstRevision;
  private boolean hasWholeRevision;

  Subscription(SharedWatches watches, Loop loop, Runnable wake) {
    this.watches = watches;
    this.loop = loop;
    this.wake = wake;
  }

  @Override
  public void create(WatchRequest request) {
    if (!loop.offer(() -> watches.add(this, request))) {
      fail(Failure.CLOSED);
    }
  }

  @Override
  public void cancel(long watchId) {
    loop.execute(() -> {
      leave();
      interrupt();
    });
  }

  @Override
  public void requestProgress() {
    loop.execute(() -> {
      if (stream != null) {
        stream.wantProgress();
      }
    });
  }

  @Override
  public @Nullable WatchMessage next() {
    Failure ended = failure;
    WatchMessage next = take();
    if (next == null && ended != null) {
      throw ended.toException();
    }
    return next;
  }

  @Override
  public void close() {
    loop.execute(() -> {
      isClosed = true;
      leave();
      while (!unread.isEmpty()) {
        var unused = take();
      }
    });
  }

  void join(SharedWatchStream shared) {
    stream = shared;
    streams++;
  }

  /** The number of streams on which the watcher has been tried. */
  int streams() {
    return streams;
  }

  /**
   * Whether no more may be delivered. The first revision may have any size, or the reader could
   * never pass it.
   */
  boolean isFull() {
    long bytes = unreadBytes.get();
    return (hasWholeRevision || firstRevision == 0)
        && (bytes > UNREAD_BYTES_MAX || (bytes > MESSAGE_OVERHEAD_BYTES && watches.isFull()));
  }

  void deliver(WatchMessage message, int payloadBytes) {
    if (isClosed) {
      return;
    }
    if (!hasWholeRevision && message instanceof WatchMessage.Events events) {
      noteRevisions(events);
    }
    long bytes = (long) payloadBytes + MESSAGE_OVERHEAD_BYTES;
    count(bytes);
    unread.add(new Unread(message, bytes));
    wake.run();
  }

  /** Tells the reader to subscribe again. */
  void interrupt() {
    cancelWith(null);
  }

  /** Tells the reader that it has fallen behind. */
  void overflow() {
    cancelWith(new Reason.ResponsesExhausted());
  }

  void fail(Failure cause) {
    failure = cause;
    wake.run();
  }

  /** The fragments of etcd can span many revisions. */
  private void noteRevisions(WatchMessage.Events events) {
    if (!events.fragment()) {
      hasWholeRevision = true;
      return;
    }
    EventFormat.forEach(
        events.runs().getLast(),
        (deletion, kv, previous) -> {
          long revision = KeyValueFormat.decode(kv).modRevision();
          firstRevision = firstRevision == 0 ? revision : firstRevision;
          hasWholeRevision |= revision != firstRevision;
        });
  }

  private @Nullable WatchMessage take() {
    Unread next = unread.poll();
    if (next == null) {
      return null;
    }
    count(-next.bytes());
    return next.message();
  }

  private void count(long bytes) {
    unreadBytes.addAndGet(bytes);
    watches.countUnread(bytes);
  }

  private void cancelWith(@Nullable Reason reason) {
    deliver(new WatchMessage.Canceled(new ResponseHeader(0, 0, 0, 0), 0, 0, reason), 0);
  }

  private void leave() {
    if (stream != null) {
      stream.remove(this);
    }
  }

  @Override
  public CompletionStage<List<Bytes>> readAgain() {
    return CompletableFuture.failedStage(new StoreException(new Reason.Stopped()));
  }
}
