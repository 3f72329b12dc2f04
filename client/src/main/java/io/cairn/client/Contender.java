// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.RangeRequest.SortOrder;
import io.cairn.spi.store.RangeRequest.SortTarget;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.TxnRequest;
import io.cairn.spi.store.TxnResult;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The protocol of which locks, elections, semaphores and work queues are made. Use it to write a
 * recipe of your own. Immutable, so it can acquire any number of times.
 *
 * <p>Each contender creates a leased key below the name, and waits until all older keys are gone,
 * as etcd's clients do. It watches only the newest of them, so a release wakes only the next
 * contender.
 *
 * <p>A contender keeps its place through outages, for as long as its lease lives. The next attempt
 * has a new lease, and therefore a new key. A late request cannot affect it.
 */
public final class Contender {
  private final Session session;
  private final String action;
  private final String prefix;
  private final Bytes value;
  private final Duration ttl;
  private final Keys obstacles;
  private final Runnable onQueued;
  private final @Nullable Claiming claiming;

  /** Looks for something to claim, such as a permit or an item. */
  @FunctionalInterface
  public interface Finder {
    /**
     * Reads the store, and returns what is free. It is called again after a conflict.
     *
     * @param id a name that no other contender has
     */
    Optional<Vacancy> find(String id);
  }

  /**
   * A key that the contender may create and hold, if the key is absent and the condition is true.
   * The condition must cover what the finder has read, because others may claim concurrently.
   */
  public record Vacancy(Key key, Condition condition) {}

  private record Claiming(Finder finder, List<Keys> watched) {}

  /** A contender's key, and the newest older obstacle, at the revision {@code seen}. */
  private record Place(Key key, long created, @Nullable Entry predecessor, long seen) {}

  private Contender(
      Session session,
      String action,
      String prefix,
      Bytes value,
      Duration ttl,
      Keys obstacles,
      Runnable onQueued,
      @Nullable Claiming claiming) {
    this.session = session;
    this.action = action;
    this.prefix = prefix;
    this.value = value;
    this.ttl = ttl;
    this.obstacles = obstacles;
    this.onQueued = onQueued;
    this.claiming = claiming;
  }

  /** Creates a contender whose errors say that it cannot {@code verb} the name. */
  static Contender of(Session session, String verb, String name, Bytes value) {
    String prefix = prefixOf(name);
    return new Contender(
        session,
        verb + " '" + Utf8.encode(name) + "'",
        prefix,
        value,
        CairnClient.DEFAULT_TTL,
        Keys.prefix(prefix),
        () -> {},
        null);
  }

  /**
   * Returns the prefix of all contenders' keys. An empty name would match every key that starts
   * with "/".
   */
  static String prefixOf(String name) {
    if (name.isEmpty()) {
      throw new IllegalArgumentException("the name of a lock or an election must not be empty");
    }
    return name + "/";
  }

  /** Sets how long the contender's key stays after this process has died. */
  public Contender withTtl(Duration ttl) {
    Lease.requireValid(ttl);
    return new Contender(session, action, prefix, value, ttl, obstacles, onQueued, claiming);
  }

  /** Waits for the older ones among {@code keys}, instead of those below the name. */
  public Contender after(Keys keys) {
    return new Contender(session, action, prefix, value, ttl, keys, onQueued, claiming);
  }

  /** Calls {@code listener} on the acquiring thread, whenever the contender has taken a place. */
  public Contender whenQueued(Runnable listener) {
    return new Contender(session, action, prefix, value, ttl, obstacles, listener, claiming);
  }

  /**
   * Makes the first contender exchange its place for a vacancy, whose key is then the lock. While
   * there is none, it waits for a change of {@code watched}. A contender whose timeout has passed
   * takes a vacancy even if it is not the first.
   */
  public Contender claiming(Finder finder, Keys... watched) {
    var wanted = new Claiming(finder, List.of(watched));
    return new Contender(session, action, prefix, value, ttl, obstacles, onQueued, wanted);
  }

  /** Waits for the lock. The wait continues through leader changes and outages. */
  public Lock acquire() {
    return tryAcquire(Duration.ofNanos(Long.MAX_VALUE)).orElseThrow();
  }

  /** Waits at most {@code timeout} for others. A free lock is acquired even with zero. */
  public Optional<Lock> tryAcquire(Duration timeout) {
    long deadlineNanos = Session.deadline(timeout);
    Lease lease = null;
    Optional<Lock> lock = Optional.empty();
    try {
      for (int attempt = 0; ; attempt++) {
        try {
          if (lease == null || !lease.isAlive()) {
            lease = Lease.keptAlive(session, ttl);
          }
          lock = awaitTurn(lease, deadlineNanos);
          return lock;
        } catch (CairnException e) {
          boolean hasLostLease = e.reason() instanceof Reason.LeaseNotFound;
          boolean isLate = deadlineNanos - System.nanoTime() <= 0;
          if (hasLostLease && isLate) {
            return Optional.empty(); // There is no time to queue again.
          }
          if (!(e.isRetryable() || hasLostLease) || isLate) {
            throw e;
          }
          if (hasLostLease && lease != null) {
            lease.close();
          }
          if (attempt == 0) {
            session.log().warn(e.getMessage() + "; trying again");
          }
        }
        Session.pause(attempt, () -> action);
      }
    } finally {
      if (lock.isEmpty() && lease != null) {
        lease.close();
      }
    }
  }

  private Optional<Lock> awaitTurn(Lease lease, long deadlineNanos) {
    Place entered = enter(Keys.key(prefix + Long.toHexString(lease.id())), lease);
    onQueued.run();
    if (claiming != null) {
      Place last = advance(entered, lease, deadlineNanos);
      return awaitVacancy(claiming, lease, last.key(), last.seen(), deadlineNanos);
    }
    // The store accepts this watch during the wait, so that it does not delay the handover.
    KeyMonitor own =
        KeyMonitor.ofDeletion(session, entered.key(), entered.created(), entered.seen());
    boolean isFirst = false;
    try {
      isFirst = advance(entered, lease, deadlineNanos).predecessor() == null;
    } finally {
      if (!isFirst) {
        own.close();
      }
    }
    return isFirst
        ? Optional.of(hold(lease, own, entered.key(), entered.created()))
        : Optional.empty();
  }

  /** Creates the key, unless an earlier request has. */
  private Place enter(Key own, Lease lease) {
    var entry =
        new TxnRequest(
            List.of(own.isAbsent().compare()),
            List.of(newestObstacle(0), new Op.Put(own, value, lease.id()).operation()),
            List.of(RangeRequest.of(own.range())));
    // The caller never sees an unknown outcome, because the revocation of the lease undoes this.
    TxnResult result = session.read(() -> action, store -> session.txn(entry));
    Entry found = firstEntry(result);
    long revision = result.header().revision();
    return result.succeeded()
        ? new Place(own, revision, found, revision)
        : look(own, Objects.requireNonNull(found).createRevision(), lease);
  }

  /** Waits until the contender is the first, or the time is up. */
  private Place advance(Place from, Lease lease, long deadlineNanos) {
    Place place = from;
    while (awaitDeparture(place, lease, deadlineNanos)) {
      requireAlive(lease);
      place = look(place.key(), place.created(), lease);
    }
    return place;
  }

  private boolean awaitDeparture(Place place, Lease lease, long deadlineNanos) {
    Entry ahead = place.predecessor();
    return ahead != null
        && deadlineNanos - System.nanoTime() > 0
        && await(
            List.of(KeyMonitor.ofDeletion(session, ahead, place.seen())), lease, deadlineNanos);
  }

  /** Confirms that the contender still has its place, and finds its predecessor. */
  private Place look(Key own, long created, Lease lease) {
    var read =
        new TxnRequest(
            List.of(own.createRevision().is(created).compare()),
            List.of(newestObstacle(created - 1)),
            List.of());
    TxnResult result = session.read(() -> action, store -> session.txn(read));
    if (!result.succeeded()) {
      lease.lose(KeyMonitor.lossOf(own));
    }
    requireAlive(lease);
    return new Place(own, created, firstEntry(result), result.header().revision());
  }

  /** Reads the newest obstacle that was created up to that revision; 0 means any. */
  private RangeRequest newestObstacle(long createdMax) {
    return RangeRequest.of(obstacles.range())
        .withLimit(1)
        .withOrder(SortOrder.DESCEND, SortTarget.CREATE)
        .withKeysOnly(true)
        .withCreateRevisions(0, createdMax);
  }

  private @Nullable Entry firstEntry(TxnResult result) {
    List<Bytes> found = ((RangeResult) result.results().getFirst()).kvs();
    return found.isEmpty() ? null : session.decode(found.getFirst());
  }

  /** The finder reads at {@code revision} or later, so a watch from there misses no vacancy. */
  private Optional<Lock> awaitVacancy(
      Claiming wanted, Lease lease, Key own, long revision, long deadlineNanos) {
    int conflicts = 0;
    for (long seen = revision; ; seen = session.revision(own)) {
      requireAlive(lease);
      Optional<Vacancy> vacancy;
      try {
        vacancy = wanted.finder().find(Long.toHexString(lease.id()));
      } catch (CairnException e) {
        if (!(e.reason() instanceof Reason.Compacted)) {
          throw e;
        }
        Session.pause(conflicts++, () -> action);
        continue;
      }
      if (vacancy.isPresent()) {
        Optional<Lock> lock = claim(vacancy.get(), lease, own);
        if (lock.isPresent()) {
          return lock;
        }
        Session.pause(conflicts++, () -> action);
      } else if (!awaitChange(wanted.watched(), seen, lease, deadlineNanos)) {
        return Optional.empty();
      }
    }
  }

  private boolean awaitChange(List<Keys> watched, long revision, Lease lease, long deadlineNanos) {
    return deadlineNanos - System.nanoTime() > 0
        && await(
            watched.stream().map(keys -> KeyMonitor.ofChange(session, keys, revision)).toList(),
            lease,
            deadlineNanos);
  }

  private Optional<Lock> claim(Vacancy vacancy, Lease lease, Key own) {
    Key key = vacancy.key();
    var exchange =
        new TxnRequest(
            List.of(key.isAbsent().compare(), vacancy.condition().compare()),
            List.of(new Op.Put(key, value, lease.id()).operation(), Op.delete(own).operation()),
            List.of());
    try {
      TxnResult result = session.await(() -> action, false, store -> session.txn(exchange));
      if (!result.succeeded()) {
        return Optional.empty();
      }
      long created = result.header().revision();
      return Optional.of(
          hold(lease, KeyMonitor.ofDeletion(session, key, created, created), key, created));
    } catch (CairnException e) {
      // The claim may exist, or may still arrive. The revocation undoes it in both cases.
      lease.close();
      throw e;
    }
  }

  private Lock hold(Lease lease, KeyMonitor monitor, Key key, long revision) {
    monitor.guard(lease);
    requireAlive(lease);
    return new Lock(session, lease, key, revision);
  }

  /** Waits until a monitor fires or the lease ends, and closes the monitors. */
  private boolean await(List<KeyMonitor> monitors, Lease lease, long deadlineNanos) {
    var events = Stream.concat(monitors.stream().map(KeyMonitor::gone), Stream.of(lease.end()));
    try {
      return Session.awaitEvent(
          CompletableFuture.anyOf(events.toArray(CompletableFuture<?>[]::new)),
          deadlineNanos - System.nanoTime(),
          action);
    } finally {
      monitors.forEach(KeyMonitor::close);
    }
  }

  private void requireAlive(Lease lease) {
    if (!lease.isAlive()) {
      throw session.isClosed()
          ? CairnException.closed(action, false)
          : CairnException.leaseLost(action);
    }
  }
}
