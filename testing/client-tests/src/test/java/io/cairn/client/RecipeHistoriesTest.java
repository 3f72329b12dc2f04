// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import static io.cairn.client.Keys.prefix;
import static io.cairn.client.Op.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.client.FaultyHistory.Actor;
import io.cairn.client.recipes.Barrier;
import io.cairn.client.recipes.Counter;
import io.cairn.client.recipes.Job;
import io.cairn.client.recipes.LeaderTask;
import io.cairn.client.recipes.LiveConfig;
import io.cairn.client.recipes.SharedReadWriteLock;
import io.cairn.client.recipes.SharedSemaphore;
import io.cairn.client.recipes.Stm;
import io.cairn.client.recipes.WorkQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Each recipe keeps its invariant in a {@link FaultyHistory}, and works again afterwards. */
@Tag("slow")
@ParameterizedClass(name = "-Dcairn.seed={0}")
@MethodSource("io.cairn.conformancetests.Seeds#ofThisRun")
final class RecipeHistoriesTest {
  private static final Duration TTL = Duration.ofHours(1);
  private static final Logger WARNINGS = Logger.getLogger("io.cairn.client");
  private static final List<String> ACCOUNTS = List.of("a", "b", "c");

  private final FaultyHistory history;
  private final Queue<Tenure> tenures = new ConcurrentLinkedQueue<>();

  /** The store has confirmed at both revisions that one holder held {@code what}. */
  private record Tenure(String what, long from, long to) {
    boolean covers(long revision) {
      return from <= revision && revision <= to;
    }
  }

  RecipeHistoriesTest(long seed) {
    history = new FaultyHistory(seed);
  }

  @BeforeEach
  void silenceWarnings() {
    WARNINGS.setLevel(Level.OFF);
  }

  @AfterEach
  void close() {
    history.close();
    WARNINGS.setLevel(null);
  }

  /** A task ends only by an interrupt, so progress shows that each loss causes one. */
  @Test
  void oneTaskLeadsAtATime() throws Exception {
    history.run(actor -> {
      Semaphore terms = new Semaphore(0);
      var _ =
          LeaderTask.start(
              actor.cairn(),
              "e",
              "v",
              TTL,
              leadership -> {
                use(actor, "leader", leadership.isStillHeld());
                Op depose = Op.delete(Keys.key(firstKey(actor.cairn(), "e/")));
                actor.cairn().when(leadership.isStillHeld()).then(depose).commit();
                terms.release();
                new CountDownLatch(1).await();
              });
      return () -> {
        terms.drainPermits();
        terms.acquire();
      };
    });

    assertAtMost(1, "leader", "leader");
  }

  @Test
  void eachItemIsCompletedExactlyOnce() throws Exception {
    Queue<String> added = new ConcurrentLinkedQueue<>();
    AtomicLong numbers = new AtomicLong();

    history.run(actor -> {
      WorkQueue queue = WorkQueue.of(actor.cairn(), "q").withTtl(TTL);
      return () -> {
        String value = "item" + numbers.incrementAndGet();
        queue.add(value);
        added.add(value);
        queue
            .poll(patience(actor))
            .ifPresent(job -> {
              try (job) {
                use(actor, job.value(), job.isStillHeld());
                var _ =
                    switch (actor.random().nextInt(6)) {
                      case 0 -> false;
                      case 1 -> job.postpone();
                      default -> complete(job);
                    };
              }
            });
      };
    });
    WorkQueue rest = WorkQueue.of(history.observer, "q");
    history.await(
        "all items return",
        () -> {
          while (rest.poll(Duration.ZERO).map(RecipeHistoriesTest::complete).isPresent()) {
            // Complete all that is free.
          }
          return rest.size() == 0;
        });

    var done = history.observer.list(prefix("done/")).stream().map(Entry::value).toList();
    assertThat(done).doesNotHaveDuplicates().containsAll(added);
    tenures.stream().map(Tenure::what).distinct().forEach(item -> assertAtMost(1, item, item));
  }

  @Test
  void holdersNeverOutnumberThePermits() throws Exception {
    history.run(actor -> {
      SharedSemaphore semaphore = SharedSemaphore.of(actor.cairn(), "s", 2).withTtl(TTL);
      return () ->
          use(
              actor,
              "permit",
              actor.random().nextInt(3) == 0
                  ? Optional.of(semaphore.acquire())
                  : semaphore.tryAcquire(patience(actor)));
    });

    assertAtMost(2, "permit", "permit");
  }

  @Test
  void writerExcludesAllOthers() throws Exception {
    history.run(actor -> {
      SharedReadWriteLock lock = SharedReadWriteLock.of(actor.cairn(), "l").withTtl(TTL);
      return () -> {
        switch (actor.random().nextInt(4)) {
          case 0 -> use(actor, "writer", Optional.of(lock.writeLock()));
          case 1 -> use(actor, "writer", lock.tryWriteLock(patience(actor)));
          case 2 -> use(actor, "reader", Optional.of(lock.readLock()));
          default -> use(actor, "reader", lock.tryReadLock(patience(actor)));
        }
      };
    });

    assertAtMost(1, "writer", "writer");
    assertAtMost(0, "reader", "writer");
    assertAtMost(0, "writer", "reader");
  }

  @Test
  void noWaiterPassesAHeldBarrier() throws Exception {
    AtomicLong held = new AtomicLong();
    AtomicLong released = new AtomicLong();

    history.run(actor -> {
      Barrier barrier = Barrier.of(actor.cairn(), "b");
      if (actor.number() == 0) {
        return () -> {
          barrier.hold();
          long round = held.incrementAndGet();
          use(actor, "holder", Keys.key("b").exists());
          released.set(round);
          barrier.release();
        };
      }
      return () -> {
        long round = held.get();
        barrier.await();
        assertThat(released).hasValueGreaterThanOrEqualTo(round);
      };
    });
  }

  @Test
  void noAdditionIsLostOrCountedTwice() throws Exception {
    Queue<Long> sums = new ConcurrentLinkedQueue<>();
    AtomicLong unknown = new AtomicLong();

    history.run(actor ->
        () -> {
          try {
            sums.add(Counter.of(actor.cairn(), "c").add(1));
          } catch (OutcomeUnknownException e) {
            unknown.incrementAndGet();
          }
        });

    assertThat(sums).doesNotHaveDuplicates();
    assertThat(Counter.of(history.observer, "c").get())
        .isBetween((long) sums.size(), sums.size() + unknown.get());
  }

  @Test
  void transfersKeepTheTotalInEveryRead() throws Exception {
    history.run(actor ->
        () ->
            Stm.run(
                actor.cairn(),
                stm -> {
                  for (int amount : List.of(-7, 7)) {
                    String account = ACCOUNTS.get(actor.random().nextInt(ACCOUNTS.size()));
                    Counter.of(actor.cairn(), account).add(stm, amount);
                  }
                  assertThat(total(stm)).isZero();
                }));

    assertThat(Stm.<Long>call(history.observer, RecipeHistoriesTest::total)).isZero();
  }

  @Test
  void configurationsShowOnlyWholeGoodStatesInOrder() throws Exception {
    List<LiveConfig<List<Long>>> configs = new ArrayList<>();
    history.observer.atomically(put("c/x", "0"), put("c/y", "0"));

    history.run(actor -> {
      LiveConfig<List<Long>> config =
          LiveConfig.ofPrefix(
              actor.cairn(),
              "c/",
              all -> Stream.of("x", "y").map(all::get).map(Long::valueOf).toList());
      AtomicLong newest = new AtomicLong();
      config.onChange(pair -> {
        if (!pair.getFirst().equals(pair.getLast())
            || newest.getAndSet(pair.getFirst()) > pair.getFirst()) {
          history.fail("a configuration shows " + pair);
        }
      });
      configs.add(config);
      return () -> publish(actor.cairn(), actor.random().nextInt(3) == 0 ? "bad" : "");
    });
    long last = publish(history.observer, "");

    for (LiveConfig<List<Long>> config : configs) {
      history.await("the last value arrives", () -> config.get().equals(List.of(last, last)));
    }
  }

  private static long publish(CairnClient cairn, String suffix) {
    return Stm.call(
        cairn,
        stm -> {
          long number = Counter.of(cairn, "number").add(stm, 1);
          stm.put("c/x", number + suffix);
          stm.put("c/y", Long.toString(number));
          return number;
        });
  }

  private static long total(Stm stm) {
    return ACCOUNTS.stream().mapToLong(key -> Long.parseLong(stm.get(key).orElse("0"))).sum();
  }

  private static boolean complete(Job job) {
    return job.complete(put("done/" + job.fencingToken(), job.value()));
  }

  private static String firstKey(CairnClient cairn, String prefix) {
    Query oldest = Query.of(prefix(prefix)).byCreation().limit(1);
    return cairn.list(oldest).first().map(Entry::key).orElse("none");
  }

  private static Duration patience(Actor actor) {
    return Duration.ofMillis(actor.random().nextBoolean() ? 0 : 20);
  }

  private void use(Actor actor, String what, Optional<Lock> acquired) {
    acquired.ifPresent(lock -> {
      try (lock) {
        use(actor, what, lock.isStillHeld());
      }
    });
  }

  private void use(Actor actor, String what, Condition isStillHeld) {
    Transaction write = actor.cairn().when(isStillHeld).then(put("work", ""));
    long from = write.commit().revision();
    for (int i = 0; i < 4; i++) {
      Transaction.Result result = write.commit();
      if (i == 3 && result.succeeded()) {
        tenures.add(new Tenure(what, from, result.revision()));
      }
    }
  }

  /** Whenever a tenure of {@code beginning} begins, only that many of {@code counted} last. */
  private void assertAtMost(int most, String counted, String beginning) {
    List<Tenure> beginnings =
        tenures.stream().filter(each -> each.what().equals(beginning)).toList();
    assertThat(tenures).isNotEmpty();
    for (Tenure tenure : beginnings) {
      assertThat(tenures)
          .filteredOn(each -> each.what().equals(counted) && each.covers(tenure.from()))
          .hasSizeLessThanOrEqualTo(most);
    }
  }
}
