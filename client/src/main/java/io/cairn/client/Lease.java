// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.LeaseService;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/**
 * A lease that is renewed until it is closed. Its keys are deleted when it expires or is revoked.
 *
 * <p>A virtual thread renews the lease three times per TTL. The lease is lost if the store no
 * longer has it, or if no renewal is confirmed for nine tenths of the TTL. The client counts from
 * the moment it sends a renewal. It therefore considers the lease lost before the lease expires in
 * the store, even if its clock is a little slow.
 */
@ThreadSafe
public final class Lease implements AutoCloseable {
  /** The maximum TTL, chosen so that arithmetic on {@link System#nanoTime} does not overflow. */
  private static final long TTL_NANOS_MAX = Long.MAX_VALUE / 2;

  private final Session session;
  private final long id;
  private final Duration ttl;
  private final long validNanos;
  private final Thread renewer = Thread.ofVirtual().name("cairn-client-lease").unstarted(this::run);
  private final Session.Resource resource = this::abort;

  /** Set once, by the first thread that closes the lease or finds it lost. */
  private final AtomicBoolean ended = new AtomicBoolean();

  private final CompletableFuture<Void> lost = new CompletableFuture<>();

  /** Completes after the first attempt to revoke the lease. */
  private final CompletableFuture<Void> revoked = new CompletableFuture<>();

  /**
   * The time at which the client gives up the lease. Only the renewer writes this field, once it
   * has started.
   */
  private volatile long deadlineNanos;

  private Lease(Session session, LeaseService.Granted granted, long sentNanos) {
    this.session = session;
    this.id = granted.id();
    this.ttl = Duration.ofSeconds(granted.ttlSeconds());
    this.validNanos = Math.min(TimeUnit.NANOSECONDS.convert(ttl), TTL_NANOS_MAX) / 10 * 9;
    this.deadlineNanos = sentNanos + validNanos;
  }

  /** Grants a lease that is not renewed. */
  static LeaseService.Granted grant(Session session, Duration ttl) {
    if (!ttl.isPositive()) {
      throw new IllegalArgumentException("a TTL must be positive, but is " + ttl);
    }
    long seconds = Math.ceilDiv(TimeUnit.NANOSECONDS.convert(ttl), 1_000_000_000L);
    return session.write(
        () -> "grant a lease of " + seconds + " s",
        store -> store.lease().grant(Caller.LOCAL, 0, seconds));
  }

  static Lease keptAlive(Session session, Duration ttl) {
    long sentNanos = System.nanoTime();
    Lease lease = new Lease(session, grant(session, ttl), sentNanos);
    if (lease.remainingNanos() < lease.validNanos / 2) {
      // The grant has waited for a member. A renewal shows how much time the lease really has.
      long renewedNanos = System.nanoTime();
      lease.confirm(
          session.read(
              () -> "renew a lease", store -> store.lease().keepAlive(Caller.LOCAL, lease.id)),
          renewedNanos);
    }
    try {
      session.register(lease.resource, () -> "renew a lease");
    } catch (CairnException closed) {
      lease.lose();
      throw closed;
    } finally {
      lease.renewer.start();
    }
    return lease;
  }

  /** The id of the lease, which {@code etcdctl} prints in hexadecimal. */
  public long id() {
    return id;
  }

  /** The TTL that the store granted. */
  public Duration ttl() {
    return ttl;
  }

  /**
   * Returns true until the lease is closed or known to be lost. This does not contact the store.
   */
  public boolean isAlive() {
    if (remainingNanos() <= 0) {
      lose();
    }
    return !ended.get();
  }

  /**
   * Returns a future that completes when the lease is lost or its client is closed. The future
   * fails if the lease is closed first. Dependent actions run on a virtual thread and may block.
   * Each call creates a new future, so use {@link #isAlive} for polling.
   */
  public CompletableFuture<Void> lost() {
    return Session.observe(lost);
  }

  /**
   * Revokes the lease, which deletes its keys. If the store is unavailable, this returns after one
   * attempt; further attempts follow in the background until the lease would have expired.
   */
  @Override
  public void close() {
    end(() -> lost.cancel(false));
    revoked.join();
  }

  void lose() {
    end(() -> lost.complete(null));
  }

  private void end(Runnable notification) {
    if (ended.compareAndSet(false, true)) {
      Session.THREADS.execute(notification);
      renewer.interrupt();
    }
  }

  private CompletableFuture<?> abort() {
    lose();
    return revoked;
  }

  private long remainingNanos() {
    return deadlineNanos - System.nanoTime();
  }

  private void run() {
    try {
      renewUntilEnded();
      revoke();
    } finally {
      lose();
      revoked.complete(null);
      session.unregister(resource);
    }
  }

  private void renewUntilEnded() {
    int failures = 0;
    try {
      while (isAlive()) {
        long remaining = remainingNanos();
        TimeUnit.NANOSECONDS.sleep(
            failures == 0
                ? remaining - validNanos / 3 * 2
                : Math.min(Backoff.nanos(failures), remaining));
        failures = renew() ? 0 : failures + 1;
      }
    } catch (InterruptedException e) {
      lose(); // This does nothing if the interrupt came from end().
    }
  }

  /** Sends one renewal request, and returns whether the store responded before the deadline. */
  private boolean renew() throws InterruptedException {
    long sentNanos = System.nanoTime();
    try {
      LeaseService.KeptAlive renewal =
          session
              .send(store -> store.lease().keepAlive(Caller.LOCAL, id))
              .get(remainingNanos(), TimeUnit.NANOSECONDS);
      confirm(renewal, sentNanos);
      return true;
    } catch (ExecutionException | TimeoutException e) {
      return false; // The holder is told when the deadline passes.
    }
  }

  private void confirm(LeaseService.KeptAlive renewal, long sentNanos) {
    if (renewal.ttlSeconds() > 0) {
      deadlineNanos = sentNanos + validNanos;
    } else {
      lose();
    }
  }

  /**
   * Revokes the lease. Interrupts are ignored: {@link #end} interrupts this thread to stop the
   * renewals, and that interrupt may arrive after revocation has begun.
   */
  private void revoke() {
    for (int attempt = 0; !tryRevoke() && remainingNanos() > 0 && !session.isClosed(); attempt++) {
      revoked.complete(null);
      var unused = Thread.interrupted();
      LockSupport.parkNanos(Backoff.nanos(attempt));
    }
  }

  /**
   * Makes one attempt to revoke the lease. Returns false if the attempt failed but a retry may
   * succeed.
   */
  private boolean tryRevoke() {
    return session
        .send(store -> store.lease().revoke(Caller.LOCAL, id))
        .handle((value, failure) ->
            failure == null || !CairnException.of("revoke a lease", failure, true).isRetryable())
        .completeOnTimeout(false, remainingNanos(), TimeUnit.NANOSECONDS)
        .join();
  }
}
