// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import io.cairn.client.remote.Backoff;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Reason;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A key that exists while this process runs, such as the address of a service. The key is attached
 * to a {@link Lease}. If the lease is lost or the key is deleted, the registration is away, and
 * writes the key again as soon as it can. If the store still has the key, it moves to the new lease
 * without a deletion.
 *
 * <p>A new registration takes the key from whoever has it. A registration that returns never does;
 * it stays away until the key is free. A restarted process therefore replaces its predecessor, and
 * two processes do not take turns.
 */
@ThreadSafe
public final class Registration implements AutoCloseable {
  /**
   * These take about a second, in which a program can close a registration that it has replaced.
   */
  private static final int QUIET_ATTEMPTS = 8;

  private static final int ATTEMPTS_PER_WARNING = 100;

  private final Session session;
  private final Key key;
  private final Bytes value;
  private final Duration ttl;
  private final Listener listener;

  // One attempt runs at a time. It sets the lease before it reads isClosed, and close() does the
  // opposite.
  private volatile Lease lease;
  private volatile boolean isClosed;

  /** The last lease with which the key was written and watched. */
  private volatile Lease confirmed;

  /** The lease that last had the key. It is not revoked while it has it, even if it is lost. */
  private volatile Lease holder;

  /** The last call of the listener. Only the timer thread uses this. */
  private CompletableFuture<Void> told = CompletableFuture.completedFuture(null);

  /** Learns when a registration is away. Calls come one at a time, and may block. */
  @FunctionalInterface
  public interface Listener {
    /**
     * Is called with false when others may no longer see the key, and with true when it has
     * returned. Closing causes no call.
     */
    void presenceChanged(boolean isPresent);
  }

  Registration(Session session, Key key, Bytes value, Duration ttl, Listener listener) {
    this.session = session;
    this.key = key;
    this.value = value;
    this.ttl = ttl;
    this.listener = Objects.requireNonNull(listener);
    this.lease = Lease.lingering(session, ttl);
    this.confirmed = lease;
    this.holder = lease;
    try {
      var unused = write(List.of());
    } catch (CairnException e) {
      lease.close();
      throw e;
    }
    awaitLoss();
  }

  /** Whether the key exists, as far as the client knows. This does not contact the store. */
  public boolean isPresent() {
    return confirmed.isAlive();
  }

  /**
   * Deletes the key by {@linkplain Lease#close closing its lease}, unless another writer has taken
   * it.
   */
  @Override
  public void close() {
    isClosed = true;
    lease.close();
    holder.close();
  }

  private boolean hasEnded() {
    return isClosed || session.isClosed();
  }

  private boolean write(List<Condition> conditions) {
    long id = lease.id();
    if (!new Transaction.When(session, conditions)
        .then(new Op.Put(key, value, id))
        .commit()
        .succeeded()) {
      return false;
    }
    handOver();
    KeyMonitor.guard(
        session,
        lease,
        key,
        entry -> entry.lease() == id && Bytes.of(entry.valueBytes()).equals(value));
    confirmed = lease;
    return true;
  }

  /** Notes that the key has the newest lease. */
  private void handOver() {
    Lease former = holder;
    holder = lease;
    if (former.id() != holder.id()) {
      former.close();
    }
  }

  private void awaitLoss() {
    var unused =
        confirmed
            .end()
            .thenRunAsync(
                () -> {
                  tell(false);
                  returnLater(0);
                },
                session.timer());
  }

  private void returnLater(int attempt) {
    if (!hasEnded()) {
      session
          .timer()
          .schedule(
              Backoff.OUTAGE.nanos(attempt),
              () -> session.threads().background().execute(() -> attemptReturn(attempt)));
    }
  }

  private void attemptReturn(int attempt) {
    String obstacle = "another writer has the key";
    try {
      if (tryReturn()) {
        session
            .timer()
            .execute(() -> {
              tell(true);
              awaitLoss();
            });
        return;
      }
    } catch (CairnException e) {
      obstacle = e.getMessage();
      if (e.reason() instanceof Reason.LeaseNotFound) {
        lease.close();
      }
    }
    if (attempt % ATTEMPTS_PER_WARNING == QUIET_ATTEMPTS && !hasEnded()) {
      session.log().warn("the registration of " + key + " is away: " + obstacle + "; trying again");
    }
    returnLater(attempt + 1);
  }

  /** The write is guarded, so that it does no harm however late it arrives. */
  private boolean tryReturn() {
    Optional<Entry> found = session.get(key);
    long owner = found.map(Entry::lease).orElse(0L);
    if (owner == lease.id()) {
      handOver();
    } else if (owner != holder.id()) {
      holder.close();
      if (found.isPresent()) {
        return false;
      }
    }
    if (!lease.isAlive()) {
      if (owner != lease.id()) {
        lease.close();
      }
      lease = Lease.lingering(session, ttl);
    }
    if (isClosed) {
      lease.close();
      return false;
    }
    return write(List.of(found.map(Entry::isUnchanged).orElseGet(key::isAbsent)));
  }

  private void tell(boolean isPresent) {
    told =
        told.thenRunAsync(
                () -> {
                  if (!hasEnded()) {
                    listener.presenceChanged(isPresent);
                  }
                },
                Threads::notice)
            .exceptionally(thrown -> {
              session
                  .log()
                  .warn(
                      "the listener of the registration of "
                          + key
                          + " has failed: "
                          + CairnException.unwrap(thrown));
              return null;
            });
  }
}
