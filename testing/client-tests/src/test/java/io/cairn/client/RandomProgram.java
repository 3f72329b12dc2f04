// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.client.StoreHistory.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One client's random use of the API. A step may fail with a {@link CairnException}. What a step
 * claims, also by failing, is checked against the store's history when all programs have ended.
 */
final class RandomProgram {
  /** The last two are above the limits of a request and of a gRPC message. */
  private static final List<Integer> SIZES =
      List.of(1, 16, 300, 5_000, 70_000, 1_500_000, 1_600_000, 2_200_000);

  private static final List<String> PREFIXES = List.of("", "k/", "k/1", "bulk/", "lock/");

  /** A lock or a leadership, which share their queue. */
  record Holder(long token, BooleanSupplier isHeld, Condition fence, Runnable release) {}

  private final String name;
  private final CairnClient cairn;
  private final Relay relay;
  private final StoreHistory history;
  private final Queue<Holder> holders;
  private final Random random;
  private final List<Runnable> claims = new ArrayList<>();
  private final List<CheckedWatch> watches = new ArrayList<>();
  private final List<CheckedWatch> open = new ArrayList<>();
  private final Registration registration;
  private int successes;
  private int failures;

  RandomProgram(
      String name,
      CairnClient cairn,
      Relay relay,
      StoreHistory history,
      Queue<Holder> holders,
      long seed) {
    this.name = name;
    this.cairn = cairn;
    this.relay = relay;
    this.history = history;
    this.holders = holders;
    this.random = new Random(seed);
    registration = cairn.register("registered/" + name, name, Duration.ofSeconds(2));
    watch("");
  }

  /** Runs each kind of step at least once, in a random order. */
  void run() {
    List<Runnable> steps = new ArrayList<>(List.of(this::largeRevision, this::compact));
    for (int i = 0; i < 8; i++) {
      steps.addAll(
          List.of(
              this::put,
              this::put,
              this::transact,
              this::delete,
              this::update,
              this::read,
              this::lease,
              this::hold,
              this::disturb,
              () -> watch(pick(PREFIXES)),
              () -> claims.add(pick(open).sync())));
    }
    Collections.shuffle(steps, random);
    for (Runnable step : steps) {
      try {
        step.run();
        successes++;
      } catch (CairnException _) {
        failures++;
      }
    }
    relay.heal();
  }

  /** Checks that everything recovers once the faults have ended. */
  void settle() {
    Await.within(
        "the registration returns",
        () -> registration.isPresent() && cairn.get("registered/" + name).isPresent());
    registration.close();
    for (String prefix : List.of("lock/", "leased/", "registered/" + name)) {
      Await.within(
          "all that was closed below " + prefix + " is deleted",
          () -> cairn.count(Keys.prefix(prefix)) == 0);
    }
    open.forEach(watch -> claims.add(watch.sync()));
    cairn.close();
  }

  void check(long lastRevision) {
    claims.forEach(Runnable::run);
    watches.forEach(watch -> watch.check(lastRevision));
    assertThat(successes).as("steps that succeeded").isGreaterThan(failures);
  }

  private void put() {
    byte[] value = value(pick(SIZES));
    // A short value is not unique, so its key must be.
    String key = value.length == 1 ? "k/" + name + claims.size() + "." : key();
    boolean isAsync = random.nextBoolean();
    write(
        key,
        value,
        () ->
            isAsync
                ? join(cairn.async().call(client -> client.put(key, value)))
                : cairn.put(key, value));
  }

  private void transact() {
    String key = key();
    byte[] value = value(16);
    Optional<Entry> old = cairn.get(key);
    Op[] operations =
        Stream.concat(
                Stream.of(Op.put(key, value)),
                IntStream.range(0, pick(List.of(0, 3, 127, 128)))
                    .mapToObj(i -> Op.put("bulk/small/" + i, name)))
            .toArray(Op[]::new);
    long revision =
        write(
            key,
            value,
            () ->
                revisionOf(
                    cairn
                        .when(old.map(Entry::isUnchanged).orElse(Keys.key(key).isAbsent()))
                        .then(operations)
                        .otherwise(Op.get(key))));
    if (revision > 0) {
      claims.add(() ->
          assertThat(history.state(key, revision - 1))
              .isEqualTo(old.map(Version::of).stream().toList()));
      claims.add(
          () -> assertThat(history.changes("", revision, revision)).hasSameSizeAs(operations));
    }
  }

  private void delete() {
    String prefix = pick(List.of(key(), "k/", "bulk/small/", "registered/"));
    Transaction.Result result = cairn.atomically(Op.delete(Keys.prefix(prefix)));
    claims.add(() -> assertThat(history.state(prefix, result.revision())).isEmpty());
    if (result.deleted() > 0) {
      claims.add(() ->
          assertThat(history.state(prefix, result.revision() - 1)).hasSize((int) result.deleted()));
    }
  }

  private void update() {
    cairn.update("counter", "0", old -> Long.toString(Long.parseLong(old) + 1));
    Entry counter = cairn.get("counter").orElseThrow();
    assertThat(counter.value())
        .as("a counter that each write increments")
        .isEqualTo(Long.toString(counter.version()));
  }

  private void read() {
    String key = key();
    String prefix = pick(PREFIXES);
    long before = history.revision();
    List<Version> found = cairn.get(key).map(Version::of).stream().toList();
    long count = cairn.count(Keys.prefix(prefix));
    Listing listing = cairn.list(Keys.prefix(prefix));
    List<Version> listed = listing.stream().map(Version::of).toList();
    long after = listing.revision();
    claims.add(() -> {
      assertThat(found).isIn(history.states(key, before, after));
      assertThat(history.states(prefix, before, after)).anyMatch(state -> state.size() == count);
      assertThat(listed).isEqualTo(history.state(prefix, after));
    });
  }

  /** The deletion is sent in fragments, and the stream often breaks among them. */
  private void largeRevision() {
    String prefix = "bulk/" + name + "/";
    for (int i = 0; i < 13; i++) {
      String key = prefix + i + ".";
      byte[] value = value(1_500_000);
      write(key, value, () -> cairn.put(key, value));
    }
    watch(prefix);
    relay.breakAfterResponses(random.nextInt(60 << 20));
    cairn.delete(Keys.prefix(prefix));
  }

  private void compact() {
    cairn.compact(history.permitCompaction(random.nextInt(40)));
  }

  private void watch(String prefix) {
    watches.add(
        new CheckedWatch(
            cairn, history, prefix, Math.max(1, history.revision() + random.nextInt(-20, 5))));
    open.add(watches.getLast());
    if (open.size() > 3) {
      open.remove(random.nextInt(3)).close();
    }
  }

  private void lease() {
    cairn.put("leased/expiring", name, Duration.ofSeconds(1));
    try (Lease lease = cairn.lease(ttl())) {
      cairn.put("leased/" + lease.id(), name, lease);
      if (random.nextInt(3) == 0) {
        history.duringAlarm(lease::close);
      }
    }
  }

  private void hold() {
    Holder mine = acquire().orElse(null);
    if (mine == null) {
      return;
    }
    try {
      holders.add(mine);
      for (Holder other : holders) {
        // Neither can be held again once it is not, so both were held at the same time.
        assertThat(
                !other.equals(mine)
                    && other.isHeld().getAsBoolean()
                    && mine.isHeld().getAsBoolean())
            .as("two holders")
            .isFalse();
      }
      if (random.nextBoolean()) {
        disturb();
      }
      byte[] value = value(16);
      long revision =
          write(
              "fenced",
              value,
              () -> revisionOf(cairn.when(mine.fence()).then(Op.put("fenced", value))));
      if (revision > 0) {
        claims.add(() ->
            assertThat(history.state("lock/", revision).stream().mapToLong(Version::revision).min())
                .as("the oldest contender")
                .hasValue(mine.token()));
      }
    } finally {
      mine.release().run();
    }
  }

  private Optional<Holder> acquire() {
    if (random.nextBoolean()) {
      return cairn
          .tryLock("lock", Duration.ofMillis(random.nextInt(3000)), ttl())
          .map(lock ->
              new Holder(lock.fencingToken(), lock::isHeld, lock.isStillHeld(), lock::close));
    }
    try {
      Leadership won =
          join(
              cairn
                  .async()
                  .campaign("lock", name)
                  .orTimeout(random.nextInt(1000), TimeUnit.MILLISECONDS));
      return Optional.of(
          new Holder(won.fencingToken(), won::isHeld, won.isStillHeld(), won::close));
    } catch (CompletionException e) {
      assertThat(e).hasCauseInstanceOf(TimeoutException.class);
      return Optional.empty();
    }
  }

  private void disturb() {
    switch (random.nextInt(8)) {
      case 0 -> relay.stall(random.nextInt(4000));
      case 1, 2 -> relay.deliverLate(random.nextInt(1000));
      case 3, 4 -> pick(open).pause(random.nextInt(1500));
      default -> relay.breakAfterResponses(random.nextInt(1 << random.nextInt(22)));
    }
  }

  /** Claims that a write took effect once, or not at all if {@code request} returns 0. */
  private long write(String key, byte[] value, LongSupplier request) {
    String digest = Version.digest(value);
    Supplier<List<Long>> revisions =
        () ->
            history.changes(key, 0, Long.MAX_VALUE).stream()
                .filter(each -> each.value().equals(digest))
                .map(Version::revision)
                .toList();
    try {
      long revision = request.getAsLong();
      claims.add(() ->
          assertThat(revisions.get())
              .as("writes of '%s'", key)
              .isEqualTo(revision == 0 ? List.of() : List.of(revision)));
      return revision;
    } catch (CairnException e) {
      claims.add(() ->
          assertThat(revisions.get())
              .as("writes after %s", e)
              .hasSizeLessThanOrEqualTo(e.isOutcomeUnknown() ? 1 : 0));
      failures++;
      return 0;
    }
  }

  private static long revisionOf(Transaction transaction) {
    Transaction.Result result = transaction.commit();
    return result.succeeded() ? result.revision() : 0;
  }

  private static <T> T join(CompletableFuture<T> future) {
    try {
      return future.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof CairnException failure ? failure : e;
    }
  }

  private Duration ttl() {
    return random.nextBoolean() ? Duration.ofSeconds(2) : LocksContract.TTL;
  }

  private String key() {
    return "k/" + random.nextInt(6);
  }

  private byte[] value(int size) {
    byte[] value = new byte[size];
    random.nextBytes(value);
    return value;
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
