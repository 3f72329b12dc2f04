// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.inspection;

import io.cairn.operations.inspection.Load;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/**
 * Counts the requests of the last minutes by client, prefix and key, in fixed memory.
 *
 * <p>A thread counts in one of a few stripes, whose lock it seldom shares. While requests arrive, a
 * lane moves the heaviest rows from the stripes to the history every ten seconds.
 */
@ThreadSafe
final class LoadCounters {
  static final long INTERVAL_NANOS = 10_000_000_000L;

  private static final int STRIPES = 8;
  private static final long MULTIPLIER = 0x9e37_79b9_7f4a_7c15L;
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());

  /** The requests since a time. */
  record Period(long startNanos, Ranking ranking) {}

  private final TimeSource time;
  private final Scheduler scheduler;
  private final Lane lane;
  private final long createdNanos;
  private final List<Stripe> stripes = Stream.generate(Stripe::new).limit(STRIPES).toList();

  // Set by the first request of an interval, and cleared by the lane at its end.
  private final AtomicBoolean isCounting = new AtomicBoolean();

  // Owned by the lane. The last element is still being counted if isOpen.
  private final ArrayDeque<Period> history = new ArrayDeque<>();
  private boolean isOpen;

  LoadCounters(TimeSource time, Scheduler scheduler, Lane lane) {
    this.time = time;
    this.scheduler = scheduler;
    this.lane = lane;
    this.createdNanos = time.nanos();
  }

  void add(Served served) {
    Summary request = served.request();
    // The seed is unknown to clients, so they cannot choose keys with equal hashes.
    long seed = createdNanos + request.kind().label.hashCode();
    int hostLength = hostLength(served.address());
    long client =
        hash(hash(seed, served.user(), 0, served.user().length()), served.address(), 0, hostLength);
    Bytes key = request.key();
    int prefixLength = request.prefixLength();
    long prefix = hash(seed, key, 0, prefixLength);
    stripes
        .get((int) (Thread.currentThread().threadId() % STRIPES))
        .add(
            served,
            client,
            hash(client + prefix, served.address(), hostLength, served.address().length()),
            prefix,
            hash(prefix, key, prefixLength, key.length()));
    if (!isCounting.get() && isCounting.compareAndSet(false, true)) {
      lane.execute(this::beginInterval);
    }
  }

  /** Returns the intervals that reach into the last {@code seconds}. */
  @OnLane("load")
  Period recent(int seconds) {
    if (isOpen) {
      collect();
    }
    long from = Math.max(createdNanos, time.nanos() - TimeUnit.SECONDS.toNanos(seconds));
    List<Period> parts =
        history.stream().filter(part -> part.startNanos() + INTERVAL_NANOS > from).toList();
    return new Period(
        parts.isEmpty() ? from : Math.min(from, parts.getFirst().startNanos()),
        merge(parts.stream().map(Period::ranking)));
  }

  private void beginInterval() {
    if (history.size() > TimeUnit.SECONDS.toNanos(Load.SECONDS_MAX) / INTERVAL_NANOS) {
      history.removeFirst();
    }
    history.addLast(new Period(time.nanos(), merge(Stream.empty())));
    isOpen = true;
    var _ =
        scheduler.after(
            INTERVAL_NANOS,
            lane,
            () -> {
              isCounting.set(false);
              collect();
              isOpen = false;
            });
  }

  private void collect() {
    Period last = history.removeLast();
    history.addLast(
        new Period(
            last.startNanos(),
            merge(Stream.concat(Stream.of(last.ranking()), stripes.stream().map(Stripe::drain)))));
  }

  private static Ranking merge(Stream<Ranking> parts) {
    return Ranking.merge(parts.toList(), Load.ROWS_MAX, Load.Order.values());
  }

  private static long hash(long seed, String text, int from, int to) {
    long hash = seed;
    long word = 0;
    for (int at = from; at < to; at++) {
      word = word << Character.SIZE | text.charAt(at);
      if (at % 4 == 3) {
        hash = mix(hash, word);
      }
    }
    return mix(mix(hash, word), to);
  }

  /** A client is known by its host, because a script has a new port for each request. */
  private static int hostLength(String address) {
    return Math.max(0, address.lastIndexOf(':'));
  }

  private static long hash(long seed, Bytes key, int from, int to) {
    long hash = seed;
    int at = from;
    for (; at + Long.BYTES <= to; at += Long.BYTES) {
      hash = mix(hash, (long) LONG.get(key.array(), key.offset() + at));
    }
    long rest = 1;
    for (; at < to; at++) {
      rest = rest << Byte.SIZE | Byte.toUnsignedInt(key.byteAt(at));
    }
    return mix(hash, rest);
  }

  private static long mix(long hash, long word) {
    return Math.unsignedMultiplyHigh(hash ^ word, MULTIPLIER) ^ ((hash ^ word) * MULTIPLIER);
  }

  private static final class Stripe {
    private final HeavyHitters clients = new HeavyHitters();
    private final HeavyHitters connections = new HeavyHitters();
    private final HeavyHitters prefixes = new HeavyHitters();
    private final HeavyHitters keys = new HeavyHitters();
    private long requests;
    private long failures;
    private long bytes;
    private long nanos;

    synchronized void add(Served served, long client, long connection, long prefix, long key) {
      requests += served.cost().requests();
      failures += served.cost().failures();
      bytes += served.cost().bytes();
      nanos += served.cost().nanos();
      clients.add(client, served);
      connections.add(connection, served);
      KeyRange range = served.request().range();
      if (!range.key().isEmpty()) {
        prefixes.add(prefix, served);
        if (range.isSingle() && served.request().kind() != Kind.EVENTS) {
          keys.add(key, served);
        }
      }
    }

    synchronized Ranking drain() {
      Load.Cost total = new Load.Cost(requests, failures, bytes, nanos);
      requests = 0;
      failures = 0;
      bytes = 0;
      nanos = 0;
      return new Ranking(
          total,
          clients.drain().stream()
              .map(each ->
                  each.row(
                      each.user(),
                      each.address().substring(0, hostLength(each.address())),
                      Bytes.EMPTY))
              .toList(),
          connections.drain().stream()
              .map(each -> each.row(each.user(), each.address(), each.prefix()))
              .toList(),
          prefixes.drain().stream().map(each -> each.row("", "", each.prefix())).toList(),
          keys.drain().stream().map(each -> each.row("", "", each.request().key())).toList());
    }
  }
}
