// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.service;

import io.cairn.apigrpc.call.CallEnvironment;
import io.cairn.apigrpc.call.EventLoopCall;
import io.cairn.apigrpc.call.StatusMapping;
import io.cairn.apigrpc.wire.Reply;
import io.cairn.apigrpc.wire.WatchCommand;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.WatchService;
import io.cairn.spi.store.WatchStream;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A Watch RPC, which can serve any number of watchers. The call passes the client's requests to a
 * watch stream of the store. That stream wakes the call when there are messages. Subclasses send
 * the messages.
 *
 * <p>Messages are still sent after the client has half-closed the call. The watchers stay active
 * until the call ends.
 */
abstract class WatchStreamCall extends EventLoopCall implements CallEnvironment.EndlessCall {
  /** A stream that is due for a longer wait has kept coming back for over half a second. */
  private static final long WAIT_NANOS_MAX = 125_000_000;

  /**
   * The store's watch stream. It is null if the store refused to open the stream, in which case the
   * call has ended.
   */
  private @Nullable WatchStream stream;

  /**
   * Whether the call is queued on the loop. This flag coalesces wake-ups. Set by any thread,
   * cleared by the loop.
   */
  private final AtomicBoolean queued = new AtomicBoolean();

  /**
   * Whether the server is draining its calls. The thread that starts the drain sets this flag and
   * queues the call. The event loop then reads the flag.
   */
  private volatile boolean draining;

  private boolean isNew = true;
  private boolean isSentAway;

  WatchStreamCall(CallEnvironment environment, ServerCall<Bytes, Reply> call, Metadata headers) {
    super(environment, call, headers);
  }

  /** Opens the stream. If the store refuses the stream, ends the call and returns false. */
  final boolean open(WatchService watch) {
    try {
      stream = watch.open(caller, this::resume);
    } catch (StoreException e) {
      fail(e);
      return false;
    }
    environment.opened(this);
    return true;
  }

  /** Sends as many pending messages from {@code watchers} as the client can accept now. */
  abstract void sendMessages(WatchStream watchers);

  /** Called after each request that has been passed to the store. */
  abstract void requestTaken();

  /**
   * Whether a message has been only partly written to the client. If so, a draining server keeps
   * the call open until the message is complete.
   */
  boolean isWithinMessage() {
    return false;
  }

  /** Schedules the call to run on its event loop. Any thread may call this method. */
  public final void resume() {
    if (!queued.get() && queued.compareAndSet(false, true)) {
      loop.add(this);
    }
  }

  @Override
  public final void drain() {
    draining = true;
    resume();
  }

  @Override
  public final void receive(Bytes message) {
    WatchStream watchers = stream;
    if (isNew) {
      isNew = false;
      isSentAway = isFromGoClient && !environment.isServing() && trySendAway(message.hashCode());
    }
    if (watchers == null || isSentAway) {
      return;
    }
    switch (WatchCommand.parse(message)) {
      case WatchCommand.Create(var request) when traced != null ->
          traced.serve(
              request,
              () -> {
                watchers.create(request);
                return request;
              });
      case WatchCommand.Create create -> watchers.create(create.request());
      case WatchCommand.Cancel cancel -> watchers.cancel(cancel.watchId());
      case WatchCommand.Progress _ -> watchers.requestProgress();
      case WatchCommand.Nothing _ -> {
        // An unknown request is ignored, as in etcd.
      }
    }
    requestTaken();
    proceed();
  }

  /**
   * A new stream has nothing to lose. But one that finds no other member stays, because only a
   * registered watcher is safe from a compaction.
   */
  private boolean trySendAway(int content) {
    if (environment.pacer().waitNanos(content, Long.MAX_VALUE) > WAIT_NANOS_MAX) {
      return false;
    }
    environment.pacer().refused(content, Long.MAX_VALUE);
    sendAway(StatusMapping.streamRedirected());
    return true;
  }

  @Override
  public final void halfClosed() {
    // The watchers continue after the client has half-closed the call.
  }

  @Override
  public final void takeDelivery() {
    // Clear the flag before asking the store for messages, so that a later wake-up queues the call
    // again.
    queued.set(false);
  }

  @Override
  public final void proceed() {
    WatchStream watchers = stream;
    if (watchers == null) {
      return;
    }
    if (draining && !isWithinMessage()) {
      // Fail the call with the status for a stopped server. Clients reconnect after this status,
      // but abandon the watch after any other.
      fail(new StoreException(new Reason.Stopped()));
      return;
    }
    sendMessages(watchers);
  }

  @Override
  public final Status statusOf(Throwable failure) {
    return StatusMapping.ofBrokenWatch(super.statusOf(failure));
  }

  @Override
  public final boolean triesOtherMembers() {
    return isFromGoClient;
  }

  @Override
  public void release() {
    environment.closed(this);
    WatchStream watchers = stream;
    if (watchers != null) {
      watchers.close();
    }
  }

  /** Returns the store's watch stream. {@link #open} must have succeeded. */
  final WatchStream stream() {
    WatchStream watchers = stream;
    if (watchers == null) {
      throw new IllegalStateException("the store has refused the stream");
    }
    return watchers;
  }
}
