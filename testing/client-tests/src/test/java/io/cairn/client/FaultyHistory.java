// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import io.cairn.junit.TestStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Lets several clients repeat a step, while faults strike them. The seed chooses the faults and the
 * steps' decisions, but not the order of the threads. No lease expires in real time.
 */
final class FaultyHistory implements AutoCloseable {
  static final int CLIENTS = 5;
  private static final int FAULTS = 60;
  private static final String NAMESPACE = "app/";

  /** A client that no fault strikes. */
  final CairnClient observer;

  private final TestStore store = TestStore.start();
  private final SplittableRandom random;
  private final List<Actor> actors = new ArrayList<>();
  private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
  private volatile boolean isOver;

  /** One client. The store knows it as {@code link}, and {@code cairn} reaches that by the wire. */
  record Actor(
      int number,
      CairnClient cairn,
      SplittableRandom random,
      CairnClient link,
      Wire wire,
      CairnClient root,
      AtomicLong steps) {}

  /** What a client repeats. It may fail with a temporary error, or because its lease was lost. */
  interface Step {
    void run() throws Exception;
  }

  FaultyHistory(long seed) {
    random = new SplittableRandom(seed);
    observer = store.newClient().namespace(NAMESPACE);
    for (int i = 0; i < CLIENTS; i++) {
      CairnClient link = store.newClient();
      Wire wire = new Wire();
      CairnClient root = wire.connect(link.store());
      actors.add(
          new Actor(
              i, root.namespace(NAMESPACE), random.split(), link, wire, root, new AtomicLong()));
    }
  }

  /** Runs the faults and heals them. Each client must then make progress again. */
  void run(Function<Actor, Step> program) throws Exception {
    List<Thread> threads = new ArrayList<>();
    List<Step> steps = actors.stream().map(program).toList();
    try {
      for (Actor actor : actors) {
        Step step = steps.get(actor.number());
        threads.add(Thread.ofPlatform().daemon().start(() -> repeat(actor, step)));
      }
      for (int i = 0; i < FAULTS; i++) {
        awaitRequests(random.nextInt(40));
        strike(actors.get(random.nextInt(CLIENTS)));
      }
      heal();
      for (Actor actor : actors) {
        long wanted = actor.steps().get() + 2;
        await("client " + actor.number() + " goes on", () -> actor.steps().get() >= wanted);
      }
    } finally {
      isOver = true;
      for (Thread thread : threads) {
        thread.interrupt();
      }
    }
    await("the clients stop", () -> threads.stream().noneMatch(Thread::isAlive));
  }

  /** Ends the history with this failure. Any thread may call this. */
  void fail(String violation) {
    failures.add(new AssertionError(violation));
  }

  /** Waits for a condition, but fails as soon as a client has. */
  void await(String expectation, BooleanSupplier condition) {
    Await.within(expectation, () -> !failures.isEmpty() || condition.getAsBoolean());
    if (!failures.isEmpty()) {
      throw new AssertionError(failures.element());
    }
  }

  private void repeat(Actor actor, Step step) {
    while (!isOver) {
      try {
        step.run();
        actor.steps().incrementAndGet();
      } catch (CairnException e) {
        if (!(e.isRetryable() || isOver)) {
          failures.add(e);
          return;
        }
        // A client that is cut off would otherwise occupy a processor.
        new CompletableFuture<>().completeOnTimeout(true, 1, TimeUnit.MILLISECONDS).join();
      } catch (InterruptedException e) {
        return;
      } catch (Exception | AssertionError e) {
        failures.add(e);
        return;
      }
    }
  }

  /** The wait has a bound, because a holder that is cut off can block all others. */
  private void awaitRequests(int count) {
    long wanted = requests() + count;
    var bound = new CompletableFuture<>().completeOnTimeout(true, 10, TimeUnit.MILLISECONDS);
    Await.until(() -> requests() >= wanted || bound.isDone());
  }

  private long requests() {
    return actors.stream().mapToLong(actor -> actor.wire().requests.get()).sum();
  }

  private void strike(Actor actor) throws Exception {
    switch (random.nextInt(16)) {
      case 0, 1 -> store.cutOff(actor.link());
      case 2, 3, 4 -> store.expire(actor.link());
      case 5, 6, 7 -> store.loseResponse(actor.link());
      case 8, 9 -> actor.wire().holdNextWrite();
      case 10 -> store.restart();
      case 11 -> observer.compact(observer.put("compaction", ""));
      case 12 -> store.cutWatches();
      default -> {
        for (Actor each : actors) {
          store.reconnect(each.link());
          each.wire().deliver();
        }
      }
    }
  }

  private void heal() throws Exception {
    store.heal();
    for (Actor actor : actors) {
      actor.wire().deliver();
    }
  }

  @Override
  public void close() {
    actors.forEach(actor -> actor.root().close());
    store.close();
  }
}
