// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.apiprotos.etcdserverpb.WatchCancelRequest;
import io.cairn.apiprotos.etcdserverpb.WatchCreateRequest;
import io.cairn.apiprotos.etcdserverpb.WatchProgressRequest;
import io.cairn.apiprotos.etcdserverpb.WatchRequest;
import io.cairn.apiprotos.etcdserverpb.WatchResponse;
import io.cairn.apiprotos.mvccpb.Event;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A watch stream, which can carry several watchers. */
public final class Watchers implements AutoCloseable {
  private static final int AHEAD_MAX = 1024;

  /**
   * The retry interval for progress requests. A server ignores these requests while it cannot
   * report progress yet.
   */
  private static final Duration ASK_AGAIN = Duration.ofMillis(100);

  private final Duration timeout;
  private final StreamCall<WatchRequest, WatchResponse> stream;

  Watchers(Endpoint endpoint, Duration timeout) {
    this(endpoint, timeout, AHEAD_MAX);
  }

  /** Opens a stream that accepts up to {@code aheadMax} responses before the test has read them. */
  Watchers(Endpoint endpoint, Duration timeout, int aheadMax) {
    this.timeout = timeout;
    this.stream = StreamCall.open(aheadMax, timeout, endpoint.watch()::watch);
  }

  /** Sends a request to create a watcher, and returns the next response. */
  public WatchResponse create(WatchCreateRequest.Builder request) {
    send(request);
    return next();
  }

  /** Sends a request to create a watcher, without waiting for the response. */
  public void send(WatchCreateRequest.Builder request) {
    stream.send(WatchRequest.newBuilder().setCreateRequest(request).build());
  }

  /** Creates a watcher, and returns its id. */
  public long begin(WatchCreateRequest.Builder request) {
    WatchResponse response = create(request);
    assertThat(response.getCreated()).as("created in %s", response).isTrue();
    assertThat(response.getCanceled()).as("canceled in %s", response).isFalse();
    return response.getWatchId();
  }

  /** Requests the cancellation of a watcher. */
  public void cancel(long id) {
    stream.send(
        WatchRequest.newBuilder()
            .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id))
            .build());
  }

  /** Sends an arbitrary request on the watch stream. */
  public void send(WatchRequest request) {
    stream.send(request);
  }

  /** Ends the client's side of the stream. */
  public void halfClose() {
    stream.halfClose();
  }

  /** Waits for the next response and returns it. */
  public WatchResponse next() {
    return stream.next();
  }

  /** Reads exactly {@code count} events, from any watchers. Progress notifications are skipped. */
  public List<Event> events(int count) {
    List<Event> events = new ArrayList<>();
    while (events.size() < count) {
      WatchResponse response = next();
      assertThat(response.getCanceled()).as("canceled in %s", response).isFalse();
      events.addAll(response.getEventsList());
    }
    assertThat(events).as("events").hasSize(count);
    return events;
  }

  /** Sends progress requests until a progress notification arrives. */
  public WatchResponse progress() {
    WatchRequest request =
        WatchRequest.newBuilder()
            .setProgressRequest(WatchProgressRequest.getDefaultInstance())
            .build();
    long deadline = System.nanoTime() + timeout.toNanos();
    while (true) {
      send(request);
      Optional<WatchResponse> response = stream.within(ASK_AGAIN);
      if (response.isPresent()) {
        return response.get();
      }
      if (System.nanoTime() - deadline >= 0) {
        throw new AssertionError("no progress notification within " + timeout);
      }
    }
  }

  @Override
  public void close() {
    stream.close();
  }
}
