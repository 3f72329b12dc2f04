// SPDX-License-Identifier: Apache-2.0
package io.cairn.interceptorratelimit;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.internal.LazyLane;
import io.cairn.spi.auth.Requester;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.interceptor.AsyncInterceptor;
import io.cairn.spi.interceptor.Request;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.metrics.MetricSource;
import io.cairn.spi.store.Refusal;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * Paces each client with a token bucket, which is stored as the time at which it is full again.
 *
 * <p>A request above the limit waits for its turn. If its turn is too far away, it is refused, but
 * only after a delay. An immediate refusal would make a flooding client send faster, and refusing
 * costs the event loop nearly as much as serving a read.
 */
@ThreadSafe
final class RateLimiter implements AsyncInterceptor, MetricSource {
  /** Beyond this number, the client that was seen least recently gets a full bucket again. */
  static final int CLIENTS_MAX = 16_384;

  private static final int SPREAD_STEPS = 256;
  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long WARNING_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final CompletionStage<?> ALLOWED = CompletableFuture.completedFuture(true);

  private final Limits limits;
  private final TimeSource time;
  private final Scheduler scheduler;
  private final LazyLane lane;
  private final EventLog log;
  private final LongAdder allowed = new LongAdder();
  private final LongAdder delayed = new LongAdder();
  private final LongAdder refused = new LongAdder();

  // This object's lock guards the map, which is in order of access.
  private final SequencedMap<String, Long> fullAtNanos = new LinkedHashMap<>(16, 0.75f, true);

  // Any thread may claim the next warning, by compare-and-set.
  private final AtomicLong warnedNanos;

  RateLimiter(Limits limits, TimeSource time, Scheduler scheduler, EventLog log) {
    this.limits = limits;
    this.time = time;
    this.scheduler = scheduler;
    this.lane = new LazyLane(scheduler, "rate-limit");
    this.log = log;

    this.warnedNanos = new AtomicLong(time.nanos() - WARNING_NANOS);
  }

  /** The limiter runs early, so that a flood does not reach more expensive interceptors. */
  @Override
  public int order() {
    return -1000;
  }

  @Override
  public Duration timeout() {
    return AsyncInterceptor.super.timeout().plusNanos(limits.waitNanos());
  }

  @Override
  public CompletionStage<?> checkAsync(Request request, Executor workers) {
    String client = nameOf(request.requester());
    long rate = limits.overrides().getOrDefault(client, limits.rate());
    if (rate == 0 || request.requester().isLocal()) {
      return ALLOWED;
    }
    int cost = Math.max(request.puts().size() + request.deletes().size(), request.reads().size());
    long waitNanos = reserve(client, rate, Math.max(1, cost));
    if (waitNanos <= 0) {
      allowed.increment();
      return ALLOWED;
    }
    warn(client, rate);
    CompletableFuture<Boolean> decision = new CompletableFuture<>();
    if (waitNanos <= limits.waitNanos()) {
      delayed.increment();
      after(waitNanos, () -> decision.complete(true));
    } else {
      refused.increment();
      String message = "'" + client + "' exceeds its rate limit of " + rate + " per second";
      after(
          refusalDelayNanos(refused.sum()),
          () -> decision.completeExceptionally(Refusal.RESOURCE_EXHAUSTED.because(message)));
    }
    return decision;
  }

  @Override
  public void collect(MetricSink sink) {
    MetricSink.Values requests =
        sink.counter("cairn_rate_limit_requests_total", "Requests under a rate limit, by outcome.");
    requests.add(allowed.sum(), "outcome", "allowed");
    requests.add(delayed.sum(), "outcome", "delayed");
    requests.add(refused.sum(), "outcome", "refused");
  }

  /**
   * Returns the time until the client's turn, and takes the tokens unless that is too long. A
   * request needs only one token to start and leaves a debt, so that any transaction can pass.
   */
  private synchronized long reserve(String client, long rate, int cost) {
    long now = time.nanos();
    long burst = limits.burst() == 0 ? rate : limits.burst();
    long tokenNanos = SECOND_NANOS / rate;
    long debtNanos = Math.max(0, fullAtNanos.getOrDefault(client, now) - now);
    long waitNanos = debtNanos - (burst - 1) * tokenNanos;
    if (waitNanos <= limits.waitNanos()) {
      fullAtNanos.put(client, now + debtNanos + cost * tokenNanos);
      if (fullAtNanos.size() > CLIENTS_MAX) {
        fullAtNanos.pollFirstEntry();
      }
    }
    return waitNanos;
  }

  /**
   * Spreads consecutive refusals over the second half of the longest wait. Requests that are
   * refused together would otherwise return together, and delay other clients each time.
   */
  private long refusalDelayNanos(long refusals) {
    return limits.waitNanos() - limits.waitNanos() / 2 * (refusals % SPREAD_STEPS) / SPREAD_STEPS;
  }

  private void after(long delayNanos, Runnable task) {
    if (delayNanos == 0) {
      task.run();
    } else {
      var _ = scheduler.after(delayNanos, lane.get(), task);
    }
  }

  private void warn(String client, long rate) {
    long now = time.nanos();
    long warned = warnedNanos.get();
    if (now - warned >= WARNING_NANOS && warnedNanos.compareAndSet(warned, now)) {
      lane.execute(() ->
          log.warn(
              "a client exceeds its rate limit; --rate-limit-overrides can raise the limit",
              field("client", client),
              field("operations-per-second", rate)));
    }
  }

  private static String nameOf(Requester requester) {
    if (!requester.user().isEmpty()) {
      return requester.user();
    }
    if (!requester.certificateName().isEmpty()) {
      return requester.certificateName();
    }
    int port = requester.address().lastIndexOf(':');
    return port < 0 ? requester.address() : requester.address().substring(0, port);
  }
}
