// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.apiprotos.etcdserverpb.WatchCancelRequest;
import io.cairn.apiprotos.etcdserverpb.WatchCreateRequest;
import io.cairn.apiprotos.etcdserverpb.WatchProgressRequest;
import io.cairn.apiprotos.etcdserverpb.WatchRequest;
import io.cairn.apiprotos.etcdserverpb.WatchResponse;
import io.cairn.endtoend.GrpcClient;
import io.cairn.endtoend.WatchCall;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A client with one watch stream. It reads responses on demand, and resumes all watchers after a
 * disconnection.
 */
final class WatchingClient implements AutoCloseable {
  /**
   * The retry interval for progress requests, which the server drops while a watcher catches up.
   */
  private static final Duration ASK_AGAIN = Duration.ofMillis(50);

  private final URI server;
  private GrpcClient connection;
  private WatchCall stream;

  /** Watchers that the server has yet to confirm, in the order of their requests. */
  private final Deque<ModelWatcher> requested = new ArrayDeque<>();

  /** The active watchers, by their ids on this stream. */
  private final Map<Long, ModelWatcher> watchers = new TreeMap<>();

  private final Map<Long, ModelWatcher> cancelling = new TreeMap<>();
  private final List<ModelWatcher> cancelled = new ArrayList<>();

  /** The latest response if its event list continues in the next one. */
  private @Nullable WatchResponse fragment;

  /** The latest revision of a progress notice for the whole stream. */
  private long confirmed;

  WatchingClient(URI server) {
    this.server = server;
    this.connection = new GrpcClient(server.getHost(), server.getPort());
    this.stream = new WatchCall(connection);
  }

  /** Returns the number of watchers. */
  int size() {
    return requested.size() + watchers.size();
  }

  void create(WatchCreateRequest request) {
    requested.add(new ModelWatcher(request));
    send(request);
  }

  private void send(WatchCreateRequest request) {
    stream.send(WatchRequest.newBuilder().setCreateRequest(request).build());
  }

  /** Cancels a watcher if there is one that the server has confirmed. */
  void cancelAny(SplittableRandom random) {
    if (watchers.isEmpty()) {
      return;
    }
    long id = List.copyOf(watchers.keySet()).get(random.nextInt(watchers.size()));
    cancelling.put(id, Objects.requireNonNull(watchers.remove(id)));
    WatchCancelRequest cancel = WatchCancelRequest.newBuilder().setWatchId(id).build();
    stream.send(WatchRequest.newBuilder().setCancelRequest(cancel).build());
  }

  void requestProgress() {
    stream.send(
        WatchRequest.newBuilder()
            .setProgressRequest(WatchProgressRequest.getDefaultInstance())
            .build());
  }

  /** Breaks the connection, discards unread responses, and resumes on a new connection. */
  void reconnect() {
    fragment = null;
    connection.close();
    connection = new GrpcClient(server.getHost(), server.getPort());
    stream = new WatchCall(connection);
    cancelled.addAll(cancelling.values());
    cancelling.clear();
    requested.addAll(watchers.values());
    watchers.clear();
    requested.forEach(watcher -> send(watcher.resume()));
  }

  /** Reads up to {@code count} responses, and stops early on a timeout. */
  void read(int count, Duration max) throws IOException, InterruptedException {
    for (int i = 0; i < count; i++) {
      Optional<WatchResponse> response = stream.next(max);
      if (response.isEmpty()) {
        return;
      }
      take(response.get());
    }
  }

  /**
   * Reads until a progress notification confirms that all events up to {@code last} have arrived.
   */
  void finish(long last, Duration max) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + max.toNanos();
    while (size() > 0 && (confirmed < last || !requested.isEmpty())) {
      assertThat(System.nanoTime() - deadline)
          .as("nanoseconds after the time to receive everything up to revision %d", last)
          .isNegative();
      requestProgress();
      read(Integer.MAX_VALUE, ASK_AGAIN);
    }
  }

  /** Compares what all watchers have received with the list of all events. */
  void verify(List<Seen> events) {
    watchers.values().forEach(watcher -> watcher.verify(events, true));
    cancelling.values().forEach(watcher -> watcher.verify(events, false));
    cancelled.forEach(watcher -> watcher.verify(events, false));
  }

  private void take(WatchResponse response) {
    long id = response.getWatchId();
    if (fragment != null) {
      assertThat(id).as("the watcher of the next fragment").isEqualTo(fragment.getWatchId());
    }
    fragment = response.getFragment() ? response : null;
    if (response.getCreated()) {
      assertThat(response.getCanceled()).as("canceled in %s", response).isFalse();
      ModelWatcher watcher = requested.remove();
      watcher.created(response);
      assertThat(watchers.put(id, watcher)).isNull();
    } else if (response.getCanceled()) {
      cancelled.add(Objects.requireNonNull(cancelling.remove(id), "cancelled by the server"));
    } else if (id < 0) {
      confirmed = response.getHeader().getRevision();
      watchers.values().forEach(watcher -> watcher.progress(confirmed));
      cancelling.values().forEach(watcher -> watcher.progress(confirmed));
    } else {
      @Nullable ModelWatcher ending = cancelling.get(id);
      ModelWatcher watcher =
          ending != null ? ending : Objects.requireNonNull(watchers.get(id), "unknown watcher");
      if (response.getEventsCount() > 0) {
        watcher.receive(response);
      } else {
        watcher.progress(response.getHeader().getRevision());
      }
    }
  }

  @Override
  public void close() {
    connection.close();
  }
}
