// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks.load;

import io.cairn.apiprotos.etcdserverpb.WatchResponse;
import io.cairn.apiprotos.mvccpb.Event;
import io.cairn.benchmarks.load.KubernetesResource.Shape;
import io.grpc.ChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The storage traffic of a Kubernetes API server: conditional updates, a watch with previous values
 * for each kind of object, gets, paged lists of all pods, and compactions. The sizes and shares are
 * assumptions, not a recorded trace.
 *
 * <p>Latencies count from the time at which a write was due, so a stall of the server is not hidden
 * by the requests that it has prevented.
 */
public final class KubernetesLoad implements AutoCloseable {
  private static final List<Shape> SHAPES =
      List.of(
          new Shape("pods", 1, 0.4, 3_000, 9_000, 0.4),
          new Shape("leases", 20, 0.4, 400, 600, 0.4),
          new Shape("events", 1, 0.198, 500, 1_200, 0.4),
          new Shape("secrets", 200, 0.002, 20_000, 400_000, 1));

  private static final int FILL_IN_FLIGHT = 32;
  private static final Duration GET_INTERVAL = Duration.ofMillis(50);
  private static final int LAST_EVENTS_SECONDS = 60;

  /**
   * The pace of a run.
   *
   * @param rate writes per second; 0 sends a write as soon as another has completed
   * @param inFlight the maximum number of writes in flight
   */
  public record Pace(
      int rate,
      int inFlight,
      Duration duration,
      Duration listInterval,
      Duration compactionInterval) {}

  /** The figures of a run. The time of a list is the median. */
  public record Result(
      long writes,
      double seconds,
      double writeP99Micros,
      double eventP99Micros,
      double listMicros) {}

  @FunctionalInterface
  private interface Step {
    /** Runs the step with this number, and returns whether more steps follow. */
    boolean run(int number) throws IOException, InterruptedException;
  }

  @FunctionalInterface
  private interface Request {
    void send(long dueNanos) throws IOException;
  }

  private final List<ManagedChannel> channels = new ArrayList<>();
  private final List<KubernetesResource> resources = new ArrayList<>();

  private final Semaphore received = new Semaphore(0);
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

  // Each run replaces these, when the previous one has received all its events.
  private volatile Latencies writes = new Latencies();
  private volatile Latencies events = new Latencies();
  private volatile Latencies lists = new Latencies();

  /** Gives each kind of object a connection of its own, to the endpoints in turn. */
  public KubernetesLoad(
      List<InetSocketAddress> endpoints, ChannelCredentials credentials, int pods) {
    for (Shape shape : SHAPES) {
      InetSocketAddress endpoint = endpoints.get(channels.size() % endpoints.size());
      channels.add(
          NettyChannelBuilder.forAddress(endpoint, credentials)
              .directExecutor()
              .disableRetry()
              .maxInboundMessageSize(Integer.MAX_VALUE)
              .build());
      resources.add(new KubernetesResource(shape, pods, channels.getLast()));
    }
  }

  /** Creates all objects in an empty store, and starts the watches. */
  public void fill() throws IOException {
    for (KubernetesResource resource : resources) {
      try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
        repeat(
            threads,
            FILL_IN_FLIGHT,
            index -> {
              if (index < resource.size()) {
                resource.write(index, 0);
              }
              return index < resource.size();
            });
      }
      check();
      resource.watch(new Watcher());
    }
  }

  /** Runs the load, after {@link #fill}. It fails if a request fails or an event is missing. */
  public Result run(Pace pace) throws IOException, InterruptedException {
    writes = new Latencies();
    events = new Latencies();
    lists = new Latencies();
    KubernetesResource pods = resources.getFirst();
    AtomicLong nextCompaction = new AtomicLong(pods.get());
    Duration gap = pace.rate() == 0 ? Duration.ZERO : Duration.ofSeconds(1).dividedBy(pace.rate());
    long begun = System.nanoTime();
    long end = begun + pace.duration().toNanos();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      repeat(threads, pace.inFlight(), every(gap, begun, end, this::write));
      repeat(threads, 1, every(GET_INTERVAL, begun, end, _ -> pods.get()));
      repeat(
          threads,
          1,
          every(
              pace.compactionInterval(),
              begun,
              end,
              _ -> pods.compact(nextCompaction.getAndSet(pods.get()))));
      repeat(
          threads,
          1,
          every(
              pace.listInterval(),
              begun,
              end,
              due -> {
                pods.list();
                add(lists, due);
              }));
    }
    check();
    boolean isComplete =
        received.tryAcquire((int) writes.total(), LAST_EVENTS_SECONDS, TimeUnit.SECONDS);
    check();
    if (!isComplete || received.availablePermits() > 0) {
      throw new IOException(writes.total() + " writes have caused " + events.total() + " events");
    }
    return new Result(
        writes.total(),
        (end - begun) / 1e9,
        writes.micros(0.99),
        events.micros(0.99),
        lists.total() == 0 ? Double.NaN : lists.micros(0.5));
  }

  private void write(long dueNanos) throws IOException {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    double draw = random.nextDouble();
    for (KubernetesResource resource : resources) {
      draw -= resource.shape.writeShare();
      if (draw < 0) {
        resource.write(random.nextInt(resource.size()), dueNanos);
        add(writes, dueNanos);
        return;
      }
    }
  }

  private static Step every(Duration interval, long begun, long end, Request request) {
    return number -> {
      // The first request is sent however late its thread starts, so that each figure has a sample.
      long now = number == 0 ? begun : System.nanoTime();
      long due = interval.isZero() ? now : begun + (number + 1) * interval.toNanos();
      if (due - end >= 0 || now - end >= 0) {
        return false;
      }
      TimeUnit.NANOSECONDS.sleep(due - System.nanoTime());
      request.send(due);
      return true;
    };
  }

  private void repeat(ExecutorService threads, int concurrency, Step step) {
    AtomicInteger next = new AtomicInteger();
    for (int i = 0; i < concurrency; i++) {
      threads.execute(() -> {
        try {
          for (boolean more = true; more && failure.get() == null; ) {
            more = step.run(next.getAndIncrement());
          }
        } catch (IOException | InterruptedException | RuntimeException e) {
          failure.compareAndSet(null, e);
        }
      });
    }
  }

  private synchronized void add(Latencies latencies, long dueNanos) {
    latencies.add(System.nanoTime() - dueNanos);
  }

  private void check() throws IOException {
    Throwable first = failure.get();
    if (first != null) {
      throw new IOException("a request failed: " + first.getMessage(), first);
    }
  }

  @Override
  public void close() {
    channels.forEach(ManagedChannel::shutdownNow);
  }

  private final class Watcher implements StreamObserver<WatchResponse> {
    @Override
    public void onNext(WatchResponse response) {
      for (Event event : response.getEventsList()) {
        add(events, event.getKv().getValue().asReadOnlyByteBuffer().getLong());
      }
      received.release(response.getEventsCount());
      if (response.getCanceled()) {
        onCompleted();
      }
    }

    @Override
    public void onError(Throwable error) {
      failure.compareAndSet(null, error);
    }

    @Override
    public void onCompleted() {
      onError(new IOException("the server has ended a watch"));
    }
  }
}
