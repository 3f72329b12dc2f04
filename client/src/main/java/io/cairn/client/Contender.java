// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.RangeRequest.SortOrder;
import io.cairn.spi.store.RangeRequest.SortTarget;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.TxnRequest;
import io.cairn.spi.store.TxnResult;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Acquires a lock or a leadership on the calling thread, by the protocol of etcd's clients. Each
 * contender creates a key below the name, and waits until all older keys are gone.
 *
 * <p>Every step can be repeated, so a contender keeps its place for as long as its lease lives. The
 * next attempt has a new lease, and therefore a new key. A late request cannot affect it.
 */
final class Contender {
  private final Session session;
  private final String action;
  private final String prefix;
  private final Bytes value;
  private final Duration ttl;

  private Contender(Session session, String action, String name, Bytes value, Duration ttl) {
    this.session = session;
    this.action = action + " '" + Utf8.encode(name) + "'";
    this.prefix = prefixOf(name);
    this.value = value;
    this.ttl = ttl;
  }

  static Contender forLock(Session session, String name, Duration ttl) {
    return new Contender(session, "acquire the lock", name, Bytes.EMPTY, ttl);
  }

  static Contender forElection(Session session, String name, Bytes value, Duration ttl) {
    return new Contender(session, "campaign in the election", name, value, ttl);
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

  Lock acquire() {
    return tryAcquire(Duration.ofNanos(Long.MAX_VALUE)).orElseThrow();
  }

  Optional<Lock> tryAcquire(Duration timeout) {
    long deadlineNanos = System.nanoTime() + Math.max(0, TimeUnit.NANOSECONDS.convert(timeout));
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
          if (!(e.isRetryable() || hasLostLease) || deadlineNanos - System.nanoTime() <= 0) {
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
    Key own = Keys.key(prefix + Long.toHexString(lease.id()));
    long revision = enter(own, lease);
    RangeResult ahead = findPredecessor(revision);
    while (!ahead.kvs().isEmpty()) {
      if (deadlineNanos - System.nanoTime() <= 0 || !awaitDeparture(ahead, lease, deadlineNanos)) {
        return Optional.empty();
      }
      requireAlive(lease);
      ahead = findPredecessor(revision);
    }
    KeyMonitor.guard(session, lease, own, entry -> entry.createRevision() == revision);
    requireAlive(lease);
    return Optional.of(new Lock(lease, own, revision));
  }

  /** Returns the revision at which this request, or an earlier one, has created the key. */
  private long enter(Key own, Lease lease) {
    var entry =
        new TxnRequest(
            List.of(own.isAbsent().compare()),
            List.of(new Op.Put(own, value, lease.id()).operation()),
            List.of(RangeRequest.of(own.range())));
    // The caller never sees an unknown outcome, because the revocation of the lease undoes this.
    TxnResult result = session.read(() -> action, store -> store.kv().txn(Caller.LOCAL, entry));
    return result.results().getFirst() instanceof RangeResult found
        ? Entry.decode(found.kvs().getFirst()).createRevision()
        : result.header().revision();
  }

  private RangeResult findPredecessor(long revision) {
    var newestOlder =
        new RangeRequest(
            Keys.prefix(prefix).range(),
            1,
            0,
            SortOrder.DESCEND,
            SortTarget.CREATE,
            false,
            true,
            false,
            0,
            0,
            0,
            revision - 1);
    return session.read(() -> action, store -> store.kv().range(Caller.LOCAL, newestOlder));
  }

  private boolean awaitDeparture(RangeResult ahead, Lease lease, long deadlineNanos) {
    Entry predecessor = Entry.decode(ahead.kvs().getFirst());
    try (KeyMonitor monitor =
        KeyMonitor.start(
            session,
            new Key(predecessor.rawKey()),
            ahead.header().revision(),
            entry -> entry.createRevision() == predecessor.createRevision())) {
      return Session.awaitEvent(
          CompletableFuture.anyOf(monitor.gone(), lease.end()),
          deadlineNanos - System.nanoTime(),
          action);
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
