// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.watch;

import io.cairn.kernel.request.Callers;
import io.cairn.kernel.request.MemberStatus;
import io.cairn.kernel.state.StatePublisher;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.memory.MemoryCharge;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.WatchMessage;
import io.cairn.spi.store.WatchRequest;
import io.cairn.spi.store.WatchStream;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The watch stream of one client. {@link StreamRequests} handles the stream's requests, and {@link
 * StreamDelivery} produces the stream's messages.
 *
 * <p>The stream, its watchers and its queued requests and responses are charged to the caller's
 * memory account. A new watcher is refused if the account is exhausted.
 *
 * <p><b>Threads.</b> Only the stream's own thread calls the methods, except for {@link #end},
 * {@link #nextTick} and the query methods at the end of the class. Other threads reach the stream
 * through the {@link StreamInbox}.
 */
@OnLane("caller")
final class ClientStream implements WatchStream {
  /** The memory used by a stream that has no watchers. */
  private static final int STREAM_BYTES = 1024;

  private final WatchHub hub;
  private final Caller caller;
  private final StreamInbox inbox;
  private final MemoryCharge charge;
  private final RequestOrder order;
  private final StreamDelivery delivery;
  private final StreamRequests requests;

  // The reason for ending the stream. Any thread may set it, once. The stream's thread then closes
  // the stream.
  private volatile @Nullable Reason ended;
  // Set once, by the stream's thread. The hub's lane then stops the stream's progress timer.
  private volatile boolean closed;
  // The next tick of the progress timer, set by the hub's lane. If nextTick() races with close(),
  // the method that runs second cancels the tick.
  private volatile Scheduler.@Nullable Cancellable nextTick;

  ClientStream(
      WatchHub hub,
      StatePublisher statePublisher,
      MemberStatus memberStatus,
      Callers callers,
      HistoryReader historyReader,
      CatchUp catchUp,
      Supplier<BatchBuilder> builders,
      Caller caller,
      Runnable wake) {
    this.hub = hub;
    this.caller = caller;
    this.charge = caller.call().memory().newCharge();
    charge.add(STREAM_BYTES);
    this.order = new RequestOrder(charge);
    this.inbox = new StreamInbox(statePublisher, charge, wake);
    WatchRights rights = new WatchRights(callers, caller);
    this.delivery =
        new StreamDelivery(
            hub,
            statePublisher,
            memberStatus,
            historyReader,
            catchUp,
            builders,
            inbox,
            order,
            rights);
    this.requests =
        new StreamRequests(
            this, hub, statePublisher, memberStatus, callers, order, delivery, rights);
  }

  @Override
  public void create(WatchRequest request) {
    if (closed) {
      return;
    }
    if (charge.tryAdd(Watcher.bytesFor(request))) {
      WatchRequest kept = Watcher.compact(request);
      inOrder(() -> requests.create(kept));
    } else {
      inOrder(() -> requests.refuse(new Reason.ClientMemoryExhausted()));
    }
  }

  @Override
  public void cancel(long watchId) {
    inOrder(() -> requests.cancel(watchId));
  }

  @Override
  public void requestProgress() {
    inOrder(delivery::requestProgress);
  }

  private void inOrder(Runnable request) {
    if (closed || ended != null) {
      return;
    }
    order.inOrder(request);
    if (order.isFull()) {
      ended = new Reason.ResponsesExhausted();
    }
    inbox.wakeUnlessWoken();
  }

  @Override
  public @Nullable WatchMessage next() {
    Reason end = ended;
    if (end != null) {
      close();
      throw new StoreException(end);
    }
    if (closed) {
      return null;
    }
    try {
      return delivery.next();
    } catch (StoreException last) {
      close();
      throw last;
    }
  }

  @Override
  public CompletionStage<List<Bytes>> readAgain() {
    return delivery.readAgain();
  }

  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    inbox.close();
    delivery.close();
    order.clear();
    charge.close();
    Scheduler.Cancellable tick = nextTick;
    if (tick != null) {
      tick.cancel();
    }
    hub.closed(this);
  }

  // Returns the stream's inbox. Any thread may call this method.

  StreamInbox inbox() {
    return inbox;
  }

  MemoryCharge charge() {
    return charge;
  }

  /** Ends the stream for {@code reason}. */
  void end(Reason reason) {
    if (!closed && ended == null) {
      ended = reason;
      inbox.wake();
    }
  }

  /** Called when the hub's lane has scheduled the next tick of the progress timer. */
  void nextTick(Scheduler.Cancellable tick) {
    nextTick = tick;
    if (closed) {
      tick.cancel();
    }
  }

  boolean isClosed() {
    return closed;
  }

  Caller caller() {
    return caller;
  }
}
