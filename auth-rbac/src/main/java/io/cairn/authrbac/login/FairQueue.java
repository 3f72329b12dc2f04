// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac.login;

import io.cairn.authrbac.login.ClientLoad.Client;
import io.cairn.internal.LazyLane;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Runs slow work for unauthenticated clients, on a lane that is created on first use. The queue is
 * bounded in bytes, and clients that ask for the same job share one execution of it.
 *
 * <p>A flood of requests must not starve other clients. The lane therefore alternates between the
 * client with the least {@link ClientLoad} and the client that has waited longest. When the queue
 * is full, the client with the greatest load is refused, even if that client is already queued.
 */
@ThreadSafe
final class FairQueue<V> {
  /**
   * The memory overhead of one waiting client, including its future and the stages that depend on
   * that future.
   */
  private static final int WAITER_BYTES = 160;

  /**
   * The maximum number of waiters. It bounds the cost of choosing the next waiter, which requires a
   * scan of all waiters.
   */
  private static final int WAITERS_MAX = 4096;

  private static final long SWEEP_NANOS = 50_000_000;

  /**
   * A job that a client submits to the queue.
   *
   * @param id the deduplication key. Jobs with the same result share a key, and the key's memory is
   *     charged only once
   * @param version the version of the data that {@code work} reads; only jobs with the same version
   *     share an execution
   * @param user the name that the client claims, or an empty string
   * @param bytes further memory that the client holds while it waits
   * @param work computes the result; an exception counts as a failed attempt
   */
  record Job<V>(String id, long version, String user, long bytes, Supplier<V> work) {
    Job(String id, String user, long bytes, Supplier<V> work) {
      this(id, 0, user, bytes, work);
    }
  }

  private static final class Run<V> {
    private final String id;
    private final long version;
    private final Supplier<V> work;
    private int waiters;

    private Run(Job<V> job) {
      this.id = job.id;
      this.version = job.version;
      this.work = job.work;
    }
  }

  private record Waiter<V>(
      Run<V> run, Caller.Call call, Client client, long bytes, CompletableFuture<V> result) {}

  private final LazyLane lane;
  private final TimeSource time;
  private final long bytesMax;

  // The waiting clients in order of arrival. Each stays in the list until its job has finished.
  // Guarded by this.
  private final List<Waiter<V>> waiters = new ArrayList<>();
  private final Map<String, Run<V>> runs = new HashMap<>();
  private final ClientLoad load;
  private long bytes;
  private long sweptNanos;
  private boolean isScheduled;
  private boolean takesOldest;

  FairQueue(LazyLane lane, TimeSource time, long bytesMax) {
    this.lane = lane;
    this.time = time;
    this.bytesMax = bytesMax;
    this.sweptNanos = time.nanos();
    this.load = new ClientLoad(sweptNanos);
  }

  /** Queues a job. The result fails with {@link Reason.TooManyRequests} if the queue is full. */
  CompletableFuture<V> submit(Caller caller, Job<V> job) {
    CompletableFuture<V> result = new CompletableFuture<>();
    Client client = Client.of(caller, job.user);
    List<Waiter<V>> ended;
    List<Waiter<V>> evicted = new ArrayList<>();
    synchronized (this) {
      // Periodically remove waiters whose calls have been cancelled. Their requests still occupy
      // memory, but that memory is not charged to any call.
      ended = time.nanos() - sweptNanos >= SWEEP_NANOS ? sweep() : List.of();
      Run<V> run = runs.get(job.id);
      if (run == null || run.version != job.version) {
        run = new Run<>(job);
        runs.put(job.id, run);
      }
      Waiter<V> waiter = new Waiter<>(run, caller.call(), client, WAITER_BYTES + job.bytes, result);
      bytes += waiter.bytes + (run.waiters++ == 0 ? run.id.length() : 0);
      waiters.add(waiter);
      load.arrived(client);
      // A single job may exceed the memory limit, so that a large token can be verified even with a
      // small heap.
      while (waiters.size() > WAITERS_MAX || (bytes > bytesMax && waiters.size() > 1)) {
        Waiter<V> heaviest = waiters.remove(indexOfHeaviest());
        release(heaviest);
        evicted.add(heaviest);
      }
    }
    refuse(ended, new Reason.RequestCanceled());
    refuse(evicted, new Reason.TooManyRequests());
    schedule();
    return result;
  }

  /** Returns the memory used by the waiting clients. */
  synchronized long bytes() {
    return bytes;
  }

  private void schedule() {
    synchronized (this) {
      if (isScheduled || waiters.isEmpty()) {
        return;
      }
      isScheduled = true;
    }
    lane.execute(this::runNext);
  }

  private void runNext() {
    List<Waiter<V>> ended;
    Run<V> run;
    synchronized (this) {
      ended = sweep();
      run = waiters.isEmpty() ? null : next().run;
    }
    refuse(ended, new Reason.RequestCanceled());
    if (run != null) {
      execute(run);
    }
    synchronized (this) {
      isScheduled = false;
    }
    schedule();
  }

  private void execute(Run<V> run) {
    V value;
    try {
      value = run.work.get();
    } catch (RuntimeException e) {
      finish(run, false).forEach(waiter -> waiter.result.completeExceptionally(e));
      return;
    }
    finish(run, true).forEach(waiter -> waiter.result.complete(value));
  }

  private synchronized List<Waiter<V>> finish(Run<V> run, boolean succeeded) {
    List<Waiter<V>> done = remove(waiter -> waiter.run == run);
    for (Waiter<V> waiter : done) {
      if (succeeded) {
        load.succeeded(waiter.client);
      } else {
        load.failed(waiter.client);
      }
    }
    return done;
  }

  private Waiter<V> next() {
    Waiter<V> next = waiters.getFirst();
    if (!takesOldest) {
      for (Waiter<V> waiter : waiters) {
        next = load.rank(waiter.client) < load.rank(next.client) ? waiter : next;
      }
    }
    takesOldest = !takesOldest;
    return next;
  }

  /**
   * Returns the index of the heaviest waiter, which is the next to be evicted. A waiter's weight is
   * its client's {@linkplain ClientLoad#rank rank} plus its memory use in KiB. In a tie, the newest
   * waiter is chosen.
   */
  private int indexOfHeaviest() {
    int heaviest = 0;
    long greatest = -1;
    for (int i = 0; i < waiters.size(); i++) {
      Waiter<V> waiter = waiters.get(i);
      long weight = load.rank(waiter.client) + ((waiter.bytes + waiter.run.id.length()) >> 10);
      if (weight >= greatest) {
        heaviest = i;
        greatest = weight;
      }
    }
    return heaviest;
  }

  /** Removes and returns the waiters whose calls have ended. */
  private List<Waiter<V>> sweep() {
    sweptNanos = time.nanos();
    load.decay(sweptNanos);
    return remove(waiter -> waiter.call.ended());
  }

  private List<Waiter<V>> remove(Predicate<Waiter<V>> selected) {
    List<Waiter<V>> removed = new ArrayList<>();
    waiters.removeIf(waiter -> selected.test(waiter) && removed.add(waiter));
    removed.forEach(this::release);
    return removed;
  }

  private void release(Waiter<V> waiter) {
    bytes -= waiter.bytes;
    if (--waiter.run.waiters == 0) {
      bytes -= waiter.run.id.length();
      runs.remove(waiter.run.id, waiter.run);
    }
  }

  private void refuse(List<Waiter<V>> refused, Reason reason) {
    refused.forEach(waiter -> waiter.result.completeExceptionally(new StoreException(reason)));
  }
}
