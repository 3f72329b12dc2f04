// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.state;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the revisions that are still being read for unfinished responses. If such a revision is
 * compacted, new reads of it are refused at once. Its records, however, are kept until the
 * responses have finished.
 *
 * <p>A client that reads slowly, or not at all, must not keep disk space in use forever. So once a
 * response's revision has been compacted, the response keeps its pin for {@link #HELD_MILLIS_MAX},
 * or until {@code heldBytesMax} bytes have been written, whichever comes first. Then the pin is
 * revoked, and reading the next part of the response fails with a "compacted" error.
 */
@ThreadSafe
public final class RevisionPins {
  /**
   * How long an unfinished response may keep its pin after the pinned revision has been compacted.
   */
  public static final long HELD_MILLIS_MAX = 120_000;

  private static final long HELD_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(HELD_MILLIS_MAX);

  /** Limits how long a pin holds back a compaction. */
  @FunctionalInterface
  public interface TimeLimit {
    /**
     * Returns the limit, without blocking. {@code awaited} is true if a client is waiting for the
     * compaction.
     */
    long nanos(boolean awaited);
  }

  private final StatePublisher statePublisher;
  private final TimeSource time;
  private final long heldBytesMax;

  // The open pins, guarded by this. The set is bounded, because each call in progress has at most
  // one pin.
  private final Set<Pin> pins = new LinkedHashSet<>();

  /**
   * Creates an empty set of pins for the states that {@code statePublisher} publishes.
   *
   * @param heldBytesMax how many bytes may be written to the store while a pin delays a compaction.
   *     Beyond this limit, the pin is revoked
   */
  public RevisionPins(StatePublisher statePublisher, TimeSource time, long heldBytesMax) {
    this.statePublisher = statePublisher;
    this.time = time;
    this.heldBytesMax = heldBytesMax;
  }

  /**
   * Keeps {@code revision} readable until the pin is closed or revoked.
   *
   * @throws StoreException if the revision has been compacted already
   */
  public Pin pin(long revision) {
    Pin pin = new Pin(revision, _ -> HELD_NANOS_MAX);
    add(pin);
    // The compact revision is published before compaction looks for pins. So either compaction sees
    // this pin, or the new compact revision is visible here.
    long compactRevision = statePublisher.state().compactRevision();
    if (revision < compactRevision) {
      pin.close();
      throw new StoreException(new Reason.Compacted(compactRevision));
    }
    return pin;
  }

  /**
   * Pins all revisions that are currently readable, so that they remain readable in later states of
   * the store.
   */
  public Pin pinAll() {
    return pinAll(_ -> HELD_NANOS_MAX);
  }

  /**
   * Pins all revisions that are readable now, like {@link #pinAll()}, but with the given time
   * limit.
   */
  public Pin pinAll(TimeLimit limit) {
    while (true) {
      Pin pin = new Pin(statePublisher.state().compactRevision(), limit);
      add(pin);
      if (statePublisher.state().compactRevision() == pin.revision) {
        return pin;
      }
      pin.close();
    }
  }

  /** The clock by which pins expire. */
  public TimeSource time() {
    return time;
  }

  /**
   * Delays the compaction that is being published, which has not freed anything yet. Returns {@code
   * former} if that pin is still in effect, and otherwise a new pin. Many readers share it, so at
   * its limit it yields only to the compaction that has waited so long, and not to later ones.
   *
   * @param revision the compact revision before this compaction
   */
  @OnLane("apply")
  public synchronized Pin delay(@Nullable Pin former, long revision, TimeLimit limit) {
    if (former != null && former.kept) {
      return former;
    }
    Pin pin = new Pin(revision, limit);
    pin.isShared = true;
    pins.add(pin);
    return pin;
  }

  /**
   * Returns the revision up to which compaction may free records. The result is {@code
   * compactRevision}, unless an older revision is still pinned. This method also revokes pins that
   * have been held too long.
   *
   * @param awaited whether a client is waiting for the compaction
   */
  public synchronized long freeable(long compactRevision, boolean awaited) {
    long now = time.nanos();
    long written = statePublisher.state().recent().end();
    pins.removeIf(pin ->
        pin.revision < compactRevision && pin.isExpired(compactRevision, now, written, awaited));
    return pins.stream().mapToLong(Pin::revision).reduce(compactRevision, Math::min);
  }

  /**
   * Publishes {@code snapshot}, and revokes the pins on revisions that the snapshot has compacted.
   * The two steps are atomic, so a reader that loses its pin sees the new state when it retries.
   */
  @OnLane("apply")
  public void install(State snapshot) {
    State before = statePublisher.state();
    synchronized (this) {
      pins.removeIf(pin -> {
        pin.kept &= pin.revision >= snapshot.compactRevision();
        return !pin.kept;
      });
      statePublisher.replace(snapshot);
    }
    statePublisher.notifyListeners(before);
  }

  private synchronized void add(Pin pin) {
    pins.add(pin);
  }

  /** Keeps a revision readable. Closing a pin is idempotent. */
  public final class Pin implements AutoCloseable {
    private final TimeLimit limit;

    // Written only by the pin's owner, under the lock of RevisionPins.
    private volatile long revision;

    // Whether this pin is delaying a compaction. When the delay begins, the next three fields
    // record the compact revision, the time, and the total bytes written so far. All four fields
    // are guarded by the lock of RevisionPins.
    private boolean overtaken;
    private long overtakenBy;
    private long overtakenNanos;
    private long overtakenWritten;

    // Guarded by the lock of RevisionPins.
    private boolean isShared;

    // False once the pin has been revoked. The flag is cleared under the lock of RevisionPins
    // before any record is freed. So if a reader obtains a state and then finds this flag still
    // set, the pinned revision is readable in that state.
    private volatile boolean kept = true;

    private Pin(long revision, TimeLimit limit) {
      this.limit = limit;
      this.revision = revision;
    }

    /** Returns the pinned revision. */
    public long revision() {
      return revision;
    }

    /**
     * Checks that the pin has not been revoked. A reader must call this method after obtaining a
     * {@link State}. If the check passes, the pinned revision is readable in that state.
     *
     * @throws StoreException if the pin was revoked and compaction has freed the revision
     */
    public void check() {
      if (!kept) {
        synchronized (RevisionPins.this) { // Wait for an installation in progress.
          throw new StoreException(new Reason.Compacted(statePublisher.state().compactRevision()));
        }
      }
    }

    /**
     * Whether the pin is still in effect. A reader must call this method after obtaining a {@link
     * State}. If the result is true, the pinned revision is readable in that state.
     */
    public boolean isKept() {
      return kept;
    }

    /**
     * Moves the pin to a later revision. A pin may delay a compaction only for a limited time and a
     * limited number of written bytes. If the move unblocks the compaction, both counts are reset.
     */
    public void advance(long to) {
      synchronized (RevisionPins.this) {
        revision = Math.max(revision, to);
        overtaken &= revision < overtakenBy;
      }
    }

    private boolean isExpired(long compactRevision, long now, long written, boolean awaited) {
      if (!overtaken) {
        overtaken = true;
        overtakenBy = compactRevision;
        overtakenNanos = now;
        overtakenWritten = written;
      }
      long limitNanos = limit.nanos(awaited);
      if (now - overtakenNanos < limitNanos && written - overtakenWritten <= heldBytesMax) {
        return false;
      }
      if (isShared && limitNanos > 0 && overtakenBy < statePublisher.state().compactRevision()) {
        advance(overtakenBy);
        return false;
      }
      kept = false;
      return true;
    }

    @Override
    public void close() {
      synchronized (RevisionPins.this) {
        pins.remove(this);
      }
    }
  }
}
