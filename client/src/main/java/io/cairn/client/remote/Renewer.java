// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.remote;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.LeaseService.KeptAlive;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends all renewals of a connection on one stream, which it keeps open while a lease may be alive.
 */
@OnLane("cairn-client-io")
final class Renewer {
  private static final long OPEN_SECONDS_MAX = 3600;
  private static final long SILENCE_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

  /** A renewal, which is sent again on each new stream until it has a result. */
  record Renewal(long id, CompletableFuture<KeptAlive> result) {}

  private final Connection connection;
  private final Loop.Timer backoff;
  private final Set<Renewal> pending = new LinkedHashSet<>();
  private @Nullable RenewalStream stream;
  private boolean isBackingOff;
  private long openUntilNanos = System.nanoTime();

  // These describe the streams that have ended since the last response.
  private int failures;
  private @Nullable Failure lastFailure;

  Renewer(Connection connection) {
    this.connection = connection;
    this.backoff = connection.loop().newTimer();
  }

  /** Any thread may call this. */
  CompletableFuture<KeptAlive> renew(long id) {
    Renewal renewal = new Renewal(id, new CompletableFuture<>());
    if (!connection.loop().offer(() -> add(renewal))) {
      fail(renewal, Failure.CLOSED);
    }
    return renewal.result();
  }

  void stayOpen(long ttlSeconds) {
    long until =
        System.nanoTime() + TimeUnit.SECONDS.toNanos(Math.min(ttlSeconds, OPEN_SECONDS_MAX));
    if (until - openUntilNanos > 0) {
      openUntilNanos = until;
    }
    openIfWanted();
  }

  /** Fails the renewals that wait for the next stream. */
  void close() {
    failAll(Failure.CLOSED);
  }

  Collection<Renewal> pending() {
    return pending;
  }

  void confirmed(Renewal renewal, KeptAlive response) {
    failures = 0;
    lastFailure = null;
    stayOpen(response.ttlSeconds());
    renewal.result().complete(response);
  }

  /**
   * Replaces the stream. A member refuses one renewal by ending the stream, so only the oldest
   * unanswered one is to blame.
   */
  void streamEnded(Failure failure, @Nullable Renewal oldest) {
    connection.log().debug("the stream of renewals has ended: " + failure.message());
    stream = null;
    lastFailure = failure;
    if (failure.kind() == Failure.Kind.FINAL) {
      if (oldest == null) {
        openUntilNanos = System.nanoTime(); // Only a renewal is worth another refused login.

        failAll(failure);
      } else {
        fail(oldest, failure);
      }
    }
    // The refusals of one lease must not delay the others.
    if ((failure.kind() == Failure.Kind.FINAL && oldest != null) || failures++ == 0) {
      openIfWanted();
    } else {
      isBackingOff = true;
      backoff.set(
          Backoff.OUTAGE.nanos(Math.min(failures, 4)),
          () -> {
            isBackingOff = false;
            openIfWanted();
          });
    }
  }

  private void add(Renewal renewal) {
    if (connection.isClosed()) {
      fail(renewal, Failure.CLOSED);
      return;
    }
    Loop.Timer deadline = connection.loop().newTimer();
    deadline.set(connection.timeoutNanos(), () -> fail(renewal, timeout()));
    pending.add(renewal);
    var unused =
        renewal
            .result()
            .whenCompleteAsync(
                (response, thrown) -> {
                  deadline.cancel();
                  pending.remove(renewal);
                },
                connection.loop());
    if (stream != null) {
      stream.write(renewal);
    }
    openIfWanted();
  }

  private void openIfWanted() {
    if (stream == null
        && !isBackingOff
        && !connection.isClosed()
        && (!pending.isEmpty() || openUntilNanos - System.nanoTime() > 0)) {
      // The limit grows, because the member may only be slow.
      long silenceNanos =
          Math.min(SILENCE_NANOS_MAX, connection.timeoutNanos() / 2) * (1 + Math.min(failures, 4));
      stream = new RenewalStream(connection, this, silenceNanos);
      stream.startNow();
    }
  }

  private Failure timeout() {
    return connection.router().link() == null
        ? Failure.unavailable(connection.router().problem())
        : Objects.requireNonNullElse(
            lastFailure, Failure.indefinite("the member " + Diagnosis.SILENT));
  }

  private void failAll(Failure failure) {
    pending.forEach(renewal -> fail(renewal, failure));
  }

  private static void fail(Renewal renewal, Failure failure) {
    renewal.result().completeExceptionally(failure.toException());
  }
}
