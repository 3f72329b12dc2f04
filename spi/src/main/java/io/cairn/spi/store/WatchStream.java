// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.store;

import io.cairn.spi.environment.OnLane;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A client's watch stream. The transport pulls its messages at the client's pace.
 *
 * <p>The transport calls {@link #next} and sends the messages as long as the client reads them.
 * When {@code next} returns null, the transport pauses until the store wakes it. The store buffers
 * no encoded messages. If a client is slow, the store keeps only a bounded list of pending
 * revisions for each watcher.
 *
 * <p><b>Threads.</b> Only one thread may use the stream at a time. <b>Blocking.</b> Never: the
 * store reads from the engine on a separate lane and then wakes the stream.
 */
@OnLane("caller")
public interface WatchStream extends AutoCloseable {
  /** Adds a watcher. The result is delivered as a message, and results arrive in request order. */
  void create(WatchRequest request);

  /**
   * Cancels a watcher. The watcher's last message confirms the cancellation. Unknown ids are
   * ignored.
   */
  void cancel(long watchId);

  /** Requests a progress message for the whole stream, as etcd's manual progress requests do. */
  void requestProgress();

  /**
   * The next message, or null if there is none now.
   *
   * @throws StoreException if the store has closed the stream; the exception gives the reason
   */
  @Nullable WatchMessage next();

  /**
   * Rereads the events of the last message that {@link #next} returned. Under memory pressure, a
   * transport may drop events before a slow client has received them. It then uses this method to
   * get them back. The transport does not call {@link #next} until the client has received the
   * whole message.
   *
   * @return a stage that completes on any thread with the same events. The stage fails if the
   *     events are no longer available or the store cannot read them again. After a failure, the
   *     transport ends the stream with an error that makes clients resume their watches
   */
  CompletionStage<List<Bytes>> readAgain();

  /** Cancels all watchers without sending further messages. */
  @Override
  void close();
}
