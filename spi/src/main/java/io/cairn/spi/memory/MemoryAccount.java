// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.memory;

import io.cairn.spi.environment.ThreadSafe;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The memory that one client connection holds, as the sum of its charges.
 *
 * <p>The account reserves slightly more from {@link ClientMemory} than it holds. Most charges fit
 * into that surplus, and so need not update state that is shared with other connections.
 *
 * <p><b>Threads.</b> Any. <b>Blocking.</b> Never.
 */
@ThreadSafe
public final class MemoryAccount implements AutoCloseable {
  /**
   * An account that counts nothing and refuses nothing, for connections that do not belong to
   * clients.
   */
  public static final MemoryAccount UNLIMITED = new MemoryAccount(null, "", 0, () -> {});

  /** An idle account keeps this reservation, which is enough for one small request. */
  public static final int SPARE_BYTES = 2048;

  /** A connection counts as small if it holds at most this many bytes. See {@link ClientMemory}. */
  private static final int SMALL_BYTES = 8 << 10;

  private static final int HEADROOM_BYTES_MAX = 32 << 10;

  private final @Nullable ClientMemory memory;
  private final String client;
  private final long fixedBytes;
  private final Runnable evict;

  // This account's lock guards the following fields, and also the fields of its charges.
  private final AgedBytes held = new AgedBytes();
  private long reservedBytes = SPARE_BYTES;

  /** The part of {@link #held} that stays charged after the account is closed. */
  private long lastingBytes;

  private long lastChargeNanos;
  private boolean isClosed;

  /**
   * This flag is written under the lock. It is read without the lock before each write to the
   * connection.
   */
  private volatile boolean isEvicted;

  MemoryAccount(@Nullable ClientMemory memory, String client, long fixedBytes, Runnable evict) {
    this.memory = memory;
    this.client = client;
    this.fixedBytes = fixedBytes;
    this.evict = evict;
    this.lastChargeNanos = memory == null ? 0 : memory.nanos();
  }

  /** Creates an empty charge. Closing the account releases the charge automatically. */
  public MemoryCharge newCharge() {
    return new MemoryCharge(this, false);
  }

  /**
   * Creates an empty charge for memory that may outlive the connection, such as a request that the
   * store has accepted. Closing the account does not release this charge, so the owner must close
   * it on every code path.
   */
  public MemoryCharge newLastingCharge() {
    return new MemoryCharge(this, true);
  }

  /**
   * Whether the connection is about to be closed to free its memory, and should not allocate more.
   */
  public boolean isEvicted() {
    return isEvicted;
  }

  /** Whether the connection is heavy, as {@link ClientMemory} defines it. */
  public boolean isHeavy() {
    return memory != null && memory.isHeavy(weight(memory.nanos()));
  }

  /**
   * Releases all charges except those created by {@link #newLastingCharge}. Closing twice is
   * harmless.
   */
  @Override
  public void close() {
    if (memory == null) {
      return;
    }
    boolean wasEvicted;
    synchronized (this) {
      if (isClosed) {
        return;
      }
      wasEvicted = isEvicted;
      if (!wasEvicted) {
        memory.departs(reservedBytes());
      }
      isClosed = true;
      memory.reserve(lastingBytes - reservedBytes(), true);
    }
    memory.closed(this, wasEvicted);
  }

  /**
   * Sets {@code charge} to {@code bytes}, or changes it by {@code bytes} if {@code isRelative}.
   *
   * @return false if the increase is refused, which is possible only if {@code mayRefuse} is true
   */
  boolean adjust(MemoryCharge charge, long bytes, boolean isRelative, boolean mayRefuse) {
    if (memory == null) {
      return true;
    }
    boolean isAdmitted = true;
    synchronized (this) {
      long change = isRelative ? Math.max(bytes, -charge.bytes) : bytes - charge.bytes;
      if (change == 0) {
        return true;
      }
      if (mayRefuse && change > 0 && (isEvicted || isClosed)) {
        return false;
      }
      if (isClosed) {
        adjustClosed(memory, charge, change);
      } else if (mayRefuse && !admits(memory, change)) {
        isAdmitted = false;
      } else if (!apply(memory, charge, change)) {
        return true;
      }
    }
    if (isAdmitted) {
      memory.settle();
    } else {
      memory.refused(this);
    }
    return isAdmitted;
  }

  private void adjustClosed(ClientMemory memory, MemoryCharge charge, long change) {
    charge.bytes += change;
    if (charge.isLasting) {
      memory.reserve(change, true);
    }
  }

  private boolean admits(ClientMemory memory, long change) {
    long missing = held.total() + change - reservedBytes;
    return missing <= 0
        || held.total() + change <= SMALL_BYTES
        || memory.admits(missing, weight(memory.nanos()) + change / AgedBytes.FULL_WEIGHT_TICKS);
  }

  /**
   * Adds {@code change} bytes to the charge, and returns whether the account's reservation has
   * changed.
   */
  private boolean apply(ClientMemory memory, MemoryCharge charge, long change) {
    if (charge.bytes == 0) {
      lastChargeNanos = memory.nanos();
      charge.startNanos = lastChargeNanos;
    }
    charge.bytes += change;
    held.add(change, charge.startNanos);
    if (charge.isLasting) {
      lastingBytes += change;
    }
    long heldBytes = held.total();
    long spare = reservedBytes - heldBytes;
    // Reserve more than is needed, so that a burst of calls rarely has to update the counter that
    // all connections share.
    long headroom = heldBytes == 0 ? 0 : Math.min(SPARE_BYTES + heldBytes / 8, HEADROOM_BYTES_MAX);
    if (spare >= 0 && spare <= SPARE_BYTES + 2 * headroom) {
      return false;
    }
    long wanted = heldBytes + SPARE_BYTES + (spare < 0 ? headroom / 2 : 0);
    memory.reserve(wanted - reservedBytes, isEvicted);
    reservedBytes = wanted;
    return true;
  }

  /**
   * Returns the account's weight: a sum of the bytes that it holds, in which older bytes count
   * more. See {@link ClientMemory}.
   */
  synchronized long weight(long nowNanos) {
    return held.weight(nowNanos);
  }

  /**
   * Describes this account as a candidate for eviction. The result is empty if the connection is
   * already closing.
   */
  synchronized Optional<EvictionChoice.Candidate> candidate(long nowNanos) {
    return isEvicted || isClosed
        ? Optional.empty()
        : Optional.of(
            new EvictionChoice.Candidate(
                this, reservedBytes(), weight(nowNanos), held.total() <= SMALL_BYTES));
  }

  /**
   * Returns how long the account has been idle, measured from the last time that one of its charges
   * grew from zero. Returns -1 if the account holds memory or has been evicted.
   */
  synchronized long idleNanos(long nowNanos) {
    return held.total() == 0 && !isEvicted ? nowNanos - lastChargeNanos : -1;
  }

  synchronized long reservedBytes() {
    return fixedBytes + reservedBytes;
  }

  String client() {
    return client;
  }

  /** Starts closing the connection. Returns false if it is closing already. */
  boolean evict() {
    synchronized (this) {
      if (memory == null || isEvicted || isClosed) {
        return false;
      }
      isEvicted = true;
      memory.departs(reservedBytes());
      memory.evicted();
    }
    evict.run();
    return true;
  }
}
