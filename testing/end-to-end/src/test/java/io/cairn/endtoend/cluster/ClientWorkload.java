// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.cluster;

import static io.cairn.client.Op.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.Entry;
import io.cairn.client.Keys;
import io.cairn.client.Lock;
import io.cairn.client.Mirror;
import io.cairn.client.OutcomeUnknownException;
import io.cairn.client.Watch;
import io.cairn.endtoend.Eventually;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Clients of the Java API that contend for a counter and a lock, and remember what they were told.
 */
final class ClientWorkload implements AutoCloseable {
  static final Duration TTL = Duration.ofSeconds(3);

  private enum Outcome {
    WON,
    LOST,
    NOT_EXECUTED,
    UNKNOWN
  }

  private final CairnClient observer;
  private final Watch watch;
  private final List<Mirror> mirrors = new ArrayList<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Future<?>> workers = new ArrayList<>();
  private final Map<String, Outcome> outcomes = new ConcurrentHashMap<>();
  private final Map<CairnClient, Long> responses = new ConcurrentHashMap<>();
  private final AtomicLong ids = new AtomicLong();
  private final AtomicLong watched = new AtomicLong();
  private final AtomicReference<@Nullable Lock> holder = new AtomicReference<>();
  private volatile boolean isStopped;

  /** The first client watches and compacts, and must know all members. */
  ClientWorkload(List<CairnClient> clients) {
    observer = clients.getFirst();
    watched.set(observer.put("counter", "0"));
    watch =
        observer.watch(
            Keys.all(),
            watched.get() + 1,
            change -> {
              assertThat(change.revision()).isEqualTo(watched.get() + 1);
              if (change.endsRevision()) {
                watched.incrementAndGet();
              }
            });
    clients.forEach(client -> mirrors.add(client.mirror(Keys.all())));
    for (CairnClient client : clients) {
      repeat(() -> increment(client));
      repeat(() -> holdLock(client));
    }
    repeat(this::compact);
  }

  /** Waits until each of the clients has had further responses. */
  void awaitProgress(List<CairnClient> clients) throws Exception {
    responses.clear();
    Eventually.holds(
        "responses for every client",
        Cluster.PATIENCE,
        () ->
            workers.stream().anyMatch(Future::isDone)
                || clients.stream().allMatch(client -> responses.getOrDefault(client, 0L) > 1));
  }

  void stopAndVerify() throws Exception {
    isStopped = true;
    for (Future<?> worker : workers) {
      worker.get();
    }
    Eventually.holds(
        "the end of all leases", Cluster.PATIENCE, () -> observer.count(Keys.prefix("lock")) == 0);
    long last = observer.put("end", "");

    Map<String, String> executed = observer.list(Keys.prefix("op/")).toMap();
    outcomes.forEach((id, outcome) -> {
      if (outcome != Outcome.UNKNOWN) {
        assertThat(executed.getOrDefault(id, "NOT_EXECUTED")).as(id).isEqualTo(outcome.name());
      }
    });
    assertThat(observer.list(Keys.prefix("op/")))
        .as("executions")
        .extracting(Entry::version)
        .containsOnly(1L);
    assertThat(Integer.parseInt(observer.get("counter").orElseThrow().value()))
        .isPositive()
        .isEqualTo(Collections.frequency(executed.values(), "WON"));
    assertThat(holder.get()).isNotNull();
    watch.sync();
    assertThat(watched).hasValue(last);
    for (Mirror mirror : mirrors) {
      mirror.sync();
      assertThat(mirror.entries()).isEqualTo(observer.list(Keys.all()).stream().toList());
    }
    System.out.println(
        outcomes.values().stream()
            .collect(Collectors.groupingBy(outcome -> outcome, Collectors.counting())));
  }

  @Override
  public void close() {
    isStopped = true;
    threads.shutdownNow();
    threads.close();
  }

  /** Each execution of the transaction leaves a trace, whichever branch it takes. */
  private void increment(CairnClient client) {
    Entry counter = client.get("counter").orElseThrow();
    String next = Long.toString(Long.parseLong(counter.value()) + 1);
    String id = "op/" + ids.incrementAndGet();
    outcomes.put(id, Outcome.NOT_EXECUTED);
    try {
      var result =
          client
              .when(counter.isUnchanged())
              .then(put("counter", next), put(id, "WON"))
              .otherwise(put(id, "LOST"))
              .commit();
      outcomes.put(id, result.succeeded() ? Outcome.WON : Outcome.LOST);
      responses.merge(client, 1L, Long::sum);
    } catch (OutcomeUnknownException e) {
      outcomes.put(id, Outcome.UNKNOWN);
    }
  }

  private void holdLock(CairnClient client) throws InterruptedException {
    try (Lock lock = client.lock("lock", TTL)) {
      Lock other = holder.getAndSet(lock);
      // A lock is never held again, so if both are held in turn, they were held at once.
      assertThat(other != null && other.isHeld() && lock.isHeld()).as("two holders").isFalse();
      Eventually.pause(50);
    }
  }

  /** Compacts past the mirrors of members that are down, but not past the watch. */
  private void compact() throws InterruptedException {
    long before = watched.get();
    Eventually.pause(1000);
    if (watched.get() > before) {
      observer.compact(before);
    }
  }

  private void repeat(Step step) {
    workers.add(
        threads.submit(() -> {
          while (!isStopped) {
            try {
              step.run();
            } catch (CairnException e) {
              if (!e.isRetryable()) {
                throw e;
              }
            }
            Eventually.pause(20);
          }
          return true;
        }));
  }

  interface Step {
    void run() throws Exception;
  }
}
