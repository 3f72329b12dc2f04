// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import io.cairn.spi.coordination.Locks;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Caller.Call;
import io.cairn.spi.store.Reason;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Acquires a lock or a leadership on the calling thread.
 *
 * <p>Each attempt uses a new lease, and therefore a new key. Revoking that lease removes the key
 * even if the attempt's outcome is unknown, and a late request cannot affect a later attempt.
 */
final class Contender {
  private final Session session;
  private final String action;
  private final Duration ttl;
  private final Request request;

  /**
   * A request to join the wait queue with a key that is attached to {@code lease}. The returned
   * stage completes when this contender reaches the head of the queue, or when the caller stops
   * waiting by ending {@code wait}.
   */
  private interface Request {
    CompletionStage<Locks.Held> send(Call wait, long lease);
  }

  private Contender(Session session, String action, Duration ttl, Request request) {
    this.session = session;
    this.action = action;
    this.ttl = ttl;
    this.request = request;
  }

  static Contender forLock(Session session, String name, Duration ttl) {
    Bytes encoded = encodeName(name);
    return new Contender(
        session,
        "acquire the lock '" + encoded + "'",
        ttl,
        (wait, lease) -> session.locks().lock(Caller.LOCAL, wait, encoded, lease));
  }

  static Contender forElection(Session session, Bytes name, Bytes value, Duration ttl) {
    return new Contender(
        session,
        "campaign in the election '" + name + "'",
        ttl,
        (wait, lease) ->
            session
                .elections()
                .campaign(Caller.LOCAL, wait, name, lease, value)
                .thenApply(
                    won -> new Locks.Held(won.header(), won.term().key(), won.term().revision())));
  }

  /**
   * Encodes the name of a lock or election. The name must not be empty. Contenders' keys start with
   * the name and a slash, so an empty name would match every key that starts with "/".
   */
  static Bytes encodeName(String name) {
    if (name.isEmpty()) {
      throw new IllegalArgumentException("the name of a lock or an election must not be empty");
    }
    return Utf8.encode(name);
  }

  Lock acquire() {
    return tryAcquire(Duration.ofNanos(Long.MAX_VALUE)).orElseThrow();
  }

  Optional<Lock> tryAcquire(Duration timeout) {
    long deadlineNanos = System.nanoTime() + Math.max(0, TimeUnit.NANOSECONDS.convert(timeout));
    for (int attempt = 0; ; attempt++) {
      try {
        return attempt(deadlineNanos);
      } catch (CairnException e) {
        boolean lostItsPlace =
            e.reason() instanceof Reason.LeaseNotFound || e.reason() instanceof Reason.Compacted;
        if (!(e.isRetryable() || lostItsPlace) || deadlineNanos - System.nanoTime() <= 0) {
          throw e;
        }
      }
      Backoff.pause(attempt, () -> action);
    }
  }

  private Optional<Lock> attempt(long deadlineNanos) {
    Lease lease = Lease.keptAlive(session, ttl);
    Optional<Lock> lock = Optional.empty();
    try {
      lock =
          awaitTurn(lease, deadlineNanos)
              .map(held -> Lock.monitored(session, lease, new Key(held.key()), held.revision()));
      // Starting the monitor takes requests, which can outlast the lease.
      if (lock.isPresent() && !lease.isAlive()) {
        throw CairnException.leaseLost(action);
      }
      return lock;
    } finally {
      if (lock.isEmpty()) {
        lease.close();
      }
    }
  }

  private Optional<Locks.Held> awaitTurn(Lease lease, long deadlineNanos) {
    try (BlockingCall wait = new BlockingCall()) {
      CompletableFuture<Locks.Held> turn = session.send(ignored -> request.send(wait, lease.id()));
      var unused =
          CompletableFuture.anyOf(turn, lease.lost()).whenComplete((value, thrown) -> wait.wake());
      while (!turn.isDone() && lease.isAlive()) {
        wait.runNextTask(deadlineNanos);
      }
      if (!lease.isAlive()) {
        throw CairnException.leaseLost(action);
      }
      return Optional.of(turn.get());
    } catch (ExecutionException e) {
      if (CairnException.unwrap(e) instanceof CancellationException) {
        return Optional.empty();
      }
      throw CairnException.of(action, e, false);
    } catch (InterruptedException e) {
      throw CairnException.interrupted(action, false);
    }
  }
}
