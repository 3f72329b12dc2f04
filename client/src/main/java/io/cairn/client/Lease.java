// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import io.cairn.client.remote.Backoff;
import io.cairn.client.remote.RemoteStore;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.LeaseService;
import io.cairn.spi.store.Reason;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A lease that is renewed until it is closed. Its keys are deleted when it expires or is revoked.
 *
 * <p>A platform thread of the client renews the lease three times per TTL. The lease is lost if the
 * store no longer has it, or if no renewal is confirmed for nine tenths of the TTL. The client
 * counts from the moment it sends a renewal. It therefore considers the lease lost before the lease
 * expires in the store, even if its clock is a little slow.
 */
@ThreadSafe
public final class Lease implements AutoCloseable {
  /** The maximum TTL, chosen so that arithmetic on {@link System#nanoTime} does not overflow. */
  private static final long TTL_NANOS_MAX = Long.MAX_VALUE / 2;

  private final Session session;
  private final long id;
  private final Duration ttl;
  private final long validNanos;

  private final boolean isRevokedWhenLost;
  private final Session.Resource resource = this::abort;

  /**
   * Completes when the lease is lost, and is cancelled if it is closed first. Actions must not
   * block.
   */
  private final CompletableFuture<Void> lost = new CompletableFuture<>();

  private final CompletableFuture<Void> end = lost.exceptionally(closed -> null);

  /** Set once, by the first thread that begins the revocation. */
  private final AtomicBoolean isRevoking = new AtomicBoolean();

  /** Completes after the first attempt to revoke the lease. */
  private final CompletableFuture<Void> revoked = new CompletableFuture<>();

  /**
   * The time at which the client gives up the lease. Only the timer thread writes this and the next
   * field, once the renewals have started.
   */
  private volatile long deadlineNanos;

  private volatile @Nullable String problem;

  // The holder sets this, and any thread that closes the lease again reads it.
  private volatile boolean isDiscarded;

  // These belong to the timer thread.
  private TimerThread.@Nullable Task alarm;
  private long renewalNanos;
  private int failures;

  private Lease(
      Session session, LeaseService.Granted granted, long sentNanos, boolean isRevokedWhenLost) {
    this.isRevokedWhenLost = isRevokedWhenLost;
    this.session = session;
    this.id = granted.id();
    this.ttl = Duration.ofSeconds(granted.ttlSeconds());
    this.validNanos = validNanos(granted.ttlSeconds());
    this.deadlineNanos = sentNanos + validNanos;
    this.renewalNanos = sentNanos + validNanos / 3;
  }

  /** Grants a lease that is not renewed. */
  static LeaseService.Granted grant(Session session, Duration ttl) {
    requireValid(ttl);
    long seconds = Math.ceilDiv(TimeUnit.NANOSECONDS.convert(ttl), 1_000_000_000L);
    return session.write(
        () -> "grant a lease of " + seconds + " s",
        store -> store.lease().grant(Caller.LOCAL, 0, seconds));
  }

  static void requireValid(Duration ttl) {
    if (!ttl.isPositive()) {
      throw new IllegalArgumentException("a TTL must be positive, but is " + ttl);
    }
  }

  static Lease keptAlive(Session session, Duration ttl) {
    return start(session, ttl, true);
  }

  /** Grants a lease whose loss leaves its keys until it expires. The caller must close it. */
  static Lease lingering(Session session, Duration ttl) {
    return start(session, ttl, false);
  }

  private static Lease start(Session session, Duration ttl, boolean isRevokedWhenLost) {
    long sentNanos = System.nanoTime();
    Lease lease = new Lease(session, grant(session, ttl), sentNanos, isRevokedWhenLost);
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
      var unused = lease.abort();
      throw closed;
    }
    if (session.store() instanceof RemoteStore remote) {
      remote.expectRenewals(lease.ttl.toSeconds());
    }
    var unused = lease.revoked.thenRun(() -> session.unregister(lease.resource));
    session.timer().execute(lease::tick);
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
    if (remainingNanos() <= 0 && lost.complete(null)) {
      String cause = problem;
      logLoss("no renewal was confirmed in time" + (cause == null ? "" : " (" + cause + ")"));
      // The holder keeps the last tenth of the TTL to stop its work.
      session.timer().schedule(validNanos / 9, this::afterLoss);
    }
    return !lost.isDone();
  }

  /**
   * Returns a future that completes when the lease is lost or its client is closed. The future
   * fails if the lease is closed first. Dependent actions run on a new platform thread and may
   * block. Each call creates a new future, so use {@link #isAlive} for polling.
   */
  public CompletableFuture<Void> lost() {
    return Session.observe(lost, Threads::notice);
  }

  /**
   * Revokes the lease, which deletes its keys. If the store is unavailable or refuses, this logs a
   * warning and returns. Further attempts follow in the background for one TTL, or until the client
   * is closed.
   */
  @Override
  public void close() {
    abandon();
    revoke();
    if (!isDiscarded) {
      var unused = Session.awaitEnd(revoked, Math.min(remainingNanos(), session.timeoutNanos()));
    }
  }

  /** Closes a lease that has no keys. Only closing the client waits for that revocation. */
  void discard() {
    isDiscarded = true;
    abandon();
    revoke();
  }

  /** Stops renewing the lease and reporting its loss. The caller must still close it. */
  void abandon() {
    lost.cancel(false);
  }

  /** Completes when the lease is lost or closed. Actions must not block. */
  CompletableFuture<Void> end() {
    return end;
  }

  void lose(String why) {
    if (lost.complete(null)) {
      logLoss(why);
      afterLoss();
    }
  }

  private void afterLoss() {
    if (isRevokedWhenLost) {
      revoke();
    }
  }

  private static long validNanos(long ttlSeconds) {
    return Math.min(TimeUnit.SECONDS.toNanos(ttlSeconds), TTL_NANOS_MAX) / 10 * 9;
  }

  private void logLoss(String why) {
    session.log().warn(name() + " is lost, because " + why);
  }

  private String name() {
    return "the lease " + Long.toHexString(id);
  }

  private CompletableFuture<?> abort() {
    lost.complete(null);
    revoke();
    return revoked.copy().completeOnTimeout(null, remainingNanos(), TimeUnit.NANOSECONDS);
  }

  private long remainingNanos() {
    return deadlineNanos - System.nanoTime();
  }

  /**
   * Renewals do not wait for each other, because etcd's proxy responds only three times per TTL.
   */
  private void tick() {
    session.timer().cancel(alarm);
    if (!isAlive()) {
      return;
    }
    long now = System.nanoTime();
    if (renewalNanos - now <= 0) {
      renewalNanos = now + validNanos / 3;
      var unused =
          session
              .send(store -> store.lease().keepAlive(Caller.LOCAL, id))
              .whenCompleteAsync(
                  (renewal, thrown) -> {
                    if (thrown == null) {
                      confirm(renewal, now);
                    } else {
                      renewSoon(thrown);
                    }
                  },
                  session.timer());
    }
    alarm = session.timer().schedule(Math.min(renewalNanos - now, remainingNanos()), this::tick);
  }

  private void confirm(LeaseService.KeptAlive renewal, long sentNanos) {
    failures = 0;
    problem =
        renewal.ttlSeconds() < ttl.toSeconds()
            ? "a proxy reports its remaining time, but cannot renew it; connect to the members"
            : null;
    long confirmedNanos = sentNanos + validNanos(renewal.ttlSeconds());
    if (renewal.ttlSeconds() <= 0) {
      lose("it has expired or was revoked");
    } else if (confirmedNanos - deadlineNanos > 0) {
      deadlineNanos = confirmedNanos;
    }
  }

  private void renewSoon(Throwable thrown) {
    problem = CairnException.of("renew " + name(), thrown, false).getMessage();
    if (failures == 0 && !lost.isDone()) {
      session.log().warn(problem + "; trying again");
    }
    renewalNanos = System.nanoTime() + Backoff.BRIEF.nanos(++failures);
    tick();
  }

  private void revoke() {
    if (isRevoking.compareAndSet(false, true)) {
      session.timer().execute(this::tick); // This removes the alarm.
      revoke(0, System.nanoTime() + validNanos / 9 * 10);
    }
  }

  /**
   * Any refusal may pass, as an alarm does. Only the absence of the lease ends the attempts early.
   */
  private void revoke(int attempt, long expiryNanos) {
    var unused =
        session
            .send(store -> store.lease().revoke(Caller.LOCAL, id))
            .whenComplete((result, thrown) -> {
              CairnException failure =
                  thrown == null ? null : CairnException.of("revoke " + name(), thrown, true);
              if (failure != null && !(failure.reason() instanceof Reason.LeaseNotFound)) {
                boolean isLast = session.isClosed() || expiryNanos - System.nanoTime() <= 0;
                if (attempt == 0 || isLast) {
                  session
                      .log()
                      .warn(
                          failure.getMessage()
                              + (isLast ? "; its keys stay until it expires" : "; trying again"));
                }
                if (!isLast) {
                  session
                      .timer()
                      .schedule(
                          Backoff.OUTAGE.nanos(attempt), () -> revoke(attempt + 1, expiryNanos));
                }
              }
              revoked.complete(null);
            });
  }
}
