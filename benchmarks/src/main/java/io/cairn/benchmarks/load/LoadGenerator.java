// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks.load;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a fixed number of requests in flight against one or more endpoints and measures the
 * responses. The next request is sent when a response arrives (a closed loop), so a slow server
 * gets fewer requests, as it would from real clients. An instance can be run only once, and only
 * one thread may use it.
 */
public final class LoadGenerator implements AutoCloseable {
  private static final long SEED = 42;
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
  private static final long MILLISECOND = 1_000_000;
  private static final long SETUP_NANOS_MAX = 20 * SECOND;
  private static final int TURN_MILLIS_MAX = 10;

  private final Workload workload;
  private final Consumer<String> progress;
  private final RequestWriter requests;
  private final Selector selector;
  private final List<RequestSender> senders = new ArrayList<>();
  private final List<WatchConnection> watchers = new ArrayList<>();
  private final Latencies latencies = new Latencies();

  /**
   * The latencies recorded since the last progress line. A progress line is printed every second.
   */
  private Latencies lately = new Latencies();

  private long asked;
  private long askedMax = Long.MAX_VALUE;
  private long completed;
  private long refused;
  private String lastFailure = "";
  private boolean measuring;

  /** The time of the last measured response, and the longest gap between two responses. */
  private long lastHeard;

  private long longestSilence;

  /**
   * Connects, and waits until the server is ready and all watchers are created.
   *
   * @param endpoints where the server listens; connections are spread over them
   * @param token the user's token, or null. Watchers never send it
   * @param progress receives a line per second
   * @throws IOException when an endpoint cannot be reached or is not ready in time
   */
  public LoadGenerator(
      List<InetSocketAddress> endpoints,
      Workload workload,
      @Nullable String token,
      Consumer<String> progress)
      throws IOException {
    this.workload = workload;
    this.progress = progress;
    this.requests = new RequestWriter(workload, SEED);
    this.selector = Selector.open();
    try {
      for (int i = 0; i < workload.connections(); i++) {
        InetSocketAddress endpoint = endpoints.get(i % endpoints.size());
        senders.add(
            new RequestSender(
                endpoint, selector, workload.operation(), token, requests, this::completed));
      }
      awaitReadiness();
      watch(endpoints);
    } catch (IOException e) {
      close();
      throw e;
    }
  }

  /**
   * Warms up for {@code warmSeconds}, then measures for {@code seconds}.
   *
   * @throws IOException when a connection breaks
   */
  public LoadResult run(double warmSeconds, double seconds) throws IOException {
    fill();
    loop((long) (warmSeconds * SECOND), Long.MAX_VALUE);
    Measurement before = begin();
    loop((long) (seconds * SECOND), Long.MAX_VALUE);
    return end(before);
  }

  /**
   * Sends {@code count} requests and measures all of them, for at most {@code secondsMax}.
   *
   * @throws IOException when a connection breaks
   */
  public LoadResult runCount(long count, double secondsMax) throws IOException {
    askedMax = count;
    Measurement before = begin();
    fill();
    loop((long) (secondsMax * SECOND), count);
    return end(before);
  }

  @Override
  public void close() throws IOException {
    for (RequestSender sender : senders) {
      sender.close();
    }
    for (WatchConnection watcher : watchers) {
      watcher.close();
    }
    selector.close();
  }

  /** The counters at the start of the measurement. */
  private record Measurement(long nanos, double ownCpu, long events) {}

  private Measurement begin() throws IOException {
    measuring = true;
    lastHeard = System.nanoTime();
    return now();
  }

  private LoadResult end(Measurement before) throws IOException {
    heard(System.nanoTime()); // The longest gap may be the one at the end.
    measuring = false;
    Measurement after = now();
    return new LoadResult(
        latencies.total(),
        (after.nanos - before.nanos) / (double) SECOND,
        latencies.micros(0.5),
        latencies.micros(0.99),
        latencies.micros(0.999),
        latencies.microsMax(),
        longestSilence / (double) MILLISECOND,
        failed(),
        lastFailure(),
        after.ownCpu - before.ownCpu,
        after.events - before.events);
  }

  private Measurement now() throws IOException {
    return new Measurement(
        System.nanoTime(),
        ProcessUsage.cpuSeconds(List.of(ProcessHandle.current().pid())),
        watchers.stream().mapToLong(WatchConnection::events).sum());
  }

  private void fill() throws IOException {
    for (int i = 0; i < workload.inFlight() && asked < askedMax; i++) {
      asked++;
      senders.get(i % senders.size()).send();
    }
    for (RequestSender sender : senders) {
      sender.connection().flush();
    }
  }

  private void completed(RequestSender sender, boolean succeeded, long nanos) {
    completed++;
    lately.add(nanos);
    if (measuring) {
      latencies.add(nanos);
    }
    if (!succeeded) {
      refused++;
      lastFailure = sender.connection().lastFailure();
    }
    if (asked < askedMax) {
      asked++;
      sender.send();
    }
  }

  /** Records the gap since the previous response. */
  private void heard(long now) {
    longestSilence = Math.max(longestSilence, now - lastHeard);
    lastHeard = now;
  }

  private void loop(long nanos, long count) throws IOException {
    long begun = System.nanoTime();
    long nextReport = begun + SECOND;
    long lastReported = completed;
    long wanted = count == Long.MAX_VALUE ? count : completed + count;
    long now = begun;
    while (completed < wanted && now - begun < nanos) {
      turn();
      now = System.nanoTime();
      if (now - nextReport >= 0) {
        progress.accept(
            (measuring ? "measuring: " : "warming up: ")
                + (completed - lastReported)
                + " requests in the last second, p99 "
                + Math.round(lately.micros(0.99))
                + " us"
                + (failed() == 0 ? "" : ", failed so far: " + failed() + " " + lastFailure()));
        lastReported = completed;
        lately = new Latencies();
        nextReport += SECOND;
      }
    }
  }

  private void turn() throws IOException {
    long completedBefore = completed;
    selector.select(TURN_MILLIS_MAX);
    for (SelectionKey key : selector.selectedKeys()) {
      HttpConnection connection = (HttpConnection) key.attachment();
      if (key.isReadable()) {
        connection.read();
      }
      connection.flush();
    }
    selector.selectedKeys().clear();
    if (measuring && completed > completedBefore) {
      heard(System.nanoTime());
    }
  }

  private void watch(List<InetSocketAddress> endpoints) throws IOException {
    int connections = workload.watchers() == 0 ? 0 : workload.watchConnections();
    for (int i = 0; i < connections; i++) {
      int share =
          workload.watchers() / connections + (i < workload.watchers() % connections ? 1 : 0);
      InetSocketAddress endpoint = endpoints.get(i % endpoints.size());
      watchers.add(new WatchConnection(endpoint, selector, requests, share));
    }
    long begun = System.nanoTime();
    while (watchers.stream().mapToLong(WatchConnection::created).sum() < workload.watchers()) {
      long now = System.nanoTime();
      if (now - begun > SETUP_NANOS_MAX || failed() > 0) {
        throw new IOException("the server did not create all watchers " + lastFailure());
      }
      turn();
    }
  }

  private void awaitReadiness() throws IOException {
    for (RequestSender sender : senders) {
      sender.connection().flush();
    }
    long begun = System.nanoTime();
    long now = begun;
    while (!senders.stream().allMatch(sender -> sender.connection().isReady())) {
      if (now - begun > SETUP_NANOS_MAX) {
        throw new IOException("the server accepts connections but does not serve them");
      }
      turn();
      now = System.nanoTime();
    }
    int calls = (workload.inFlight() + senders.size() - 1) / senders.size();
    for (RequestSender sender : senders) {
      int callsMax = sender.connection().callsMax();
      if (calls > callsMax) {
        throw new IOException(
            "the server allows only "
                + callsMax
                + " calls at a time on a connection, not "
                + calls
                + "; use more connections");
      }
    }
  }

  private long failed() {
    return refused + watchers.stream().mapToLong(WatchConnection::ended).sum();
  }

  private String lastFailure() {
    StringBuilder all = new StringBuilder(lastFailure);
    for (WatchConnection watcher : watchers) {
      all.append(watcher.ended() == 0 ? "" : " a watch ended: " + watcher.lastFailure());
    }
    return all.toString();
  }
}
