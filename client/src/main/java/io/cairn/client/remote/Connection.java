// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.remote;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.FieldReader;
import io.cairn.spi.store.FieldWriter;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * A client's open requests, and the member and the token that they share. Any thread may call
 * {@link #call} and {@link #close}.
 */
@OnLane("cairn-client-io")
final class Connection {
  /** A request that has had no response for this long causes a check of the member. */
  private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** The member is checked at least this often, because a dead watch looks like a quiet one. */
  private static final int HEARTBEAT_TICKS = 2;

  /** The interval of the checks while no stream or request is open. */
  private static final int IDLE_TICKS = 10;

  /** Only an application's action that blocks the loop makes it take this long to exit. */
  private static final long CLOSE_MILLIS_MAX = 10_000;

  private final Settings settings;
  private final Telemetry telemetry;
  private final Loop loop;
  private final Router router;
  private final Login login;
  private final Loop.Timer ticker;
  private final Set<Exchange> exchanges = new LinkedHashSet<>();
  private long ticks;
  private boolean isClosed;

  Connection(Settings settings) {
    this.settings = settings;
    telemetry = new Telemetry(settings.telemetry());
    Transport transport = new Transport();
    loop = new Loop(transport.loop());
    ticker = loop.newTimer();
    router = new Router(this, new Dialer(transport, loop, settings), settings);
    login = new Login(this, settings.credentials());
    loop.execute(this::tick);
  }

  long timeoutNanos() {
    return settings.timeout().toNanos();
  }

  Executor workers() {
    return settings.workers();
  }

  Log log() {
    return settings.log();
  }

  boolean isClosed() {
    return isClosed;
  }

  Telemetry telemetry() {
    return telemetry;
  }

  Loop loop() {
    return loop;
  }

  Router router() {
    return router;
  }

  Login login() {
    return login;
  }

  /** Sends a request with one response. Cancelling the future prevents further attempts. */
  <R> CompletableFuture<R> call(Rpc rpc, FieldWriter request, Function<FieldReader, R> decoder) {
    return call(rpc, request, decoder, timeoutNanos());
  }

  <R> CompletableFuture<R> call(
      Rpc rpc, FieldWriter request, Function<FieldReader, R> decoder, long limitNanos) {
    var exchange = new UnaryExchange<R>(this, rpc, request.encoded(), decoder, limitNanos);
    exchange.start();
    return exchange.result();
  }

  /** Registers a request, unless the client is closed. */
  boolean add(Exchange exchange) {
    return !isClosed && exchanges.add(exchange);
  }

  void remove(Exchange exchange) {
    exchanges.remove(exchange);
  }

  /** Tells all requests that there is a usable link or a new token. */
  void resume() {
    // Streams go first, because the requests may take all that a proxy allows.
    exchanges.stream()
        .sorted(Comparator.comparing(UnaryExchange.class::isInstance))
        .toList()
        .forEach(Exchange::resume);
  }

  /** Fails the current attempt of each request that waits for a link or a token. */
  void failWaiting(Failure failure) {
    List.copyOf(exchanges).forEach(exchange -> exchange.failIfWaiting(failure));
  }

  /** Fails all requests, runs {@code last} on the loop, and waits until its thread has exited. */
  void close(Runnable last) {
    loop.execute(() -> {
      if (!isClosed) {
        isClosed = true;
        ticker.cancel();
        List.copyOf(exchanges).forEach(exchange -> exchange.end(Failure.CLOSED));
        last.run();
        router.close();
      }
    });
    try {
      if (!loop.thread().equals(Thread.currentThread())) {
        loop.thread().join(CLOSE_MILLIS_MAX);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // The loop stops nevertheless.
    }
  }

  private void tick() {
    ticker.set(TICK_NANOS, this::tick);
    if (ticks++ % (exchanges.isEmpty() ? IDLE_TICKS : HEARTBEAT_TICKS) == 0
        || exchanges.stream().anyMatch(exchange -> exchange.hasWaited(TICK_NANOS))) {
      router.check();
    }
  }
}
