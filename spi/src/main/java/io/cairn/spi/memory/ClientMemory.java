// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.memory;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.metrics.MetricSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Limits the total memory of all client connections, and decides what happens when the limit is
 * reached.
 *
 * <p>With a plain limit, the first clients to fill the memory would lock all others out. The policy
 * therefore compares the <i>weight</i> of connections. A connection's weight is the memory that it
 * holds, with a discount for recent allocations: a new byte counts as 1/64 of a byte, and counts in
 * full after about a second. A connection whose requests complete quickly is light even if it is
 * busy. A connection with unfinished requests, unread responses or many watchers is heavy.
 *
 * <p>A connection is <i>small</i> if it holds at most 8 KiB, which is enough for a few small
 * requests. A small connection is never refused memory. It is evicted only if older small
 * connections fill the limit.
 *
 * <table>
 * <caption>Policy</caption>
 * <tr><th>memory in use</th><th>effect</th></tr>
 * <tr><td>above 7/8 of the capacity</td><td>heavy connections are refused more memory</td></tr>
 * <tr><td>above the capacity</td><td>the heaviest connections are evicted, down to 7/8</td></tr>
 * <tr><td>above 5/4 of the capacity</td><td>only small connections get more memory, until the
 * evicted connections have released their memory</td></tr>
 * </table>
 *
 * <p><b>Threads.</b> Any. <b>Blocking.</b> Never.
 */
@ThreadSafe
public final class ClientMemory implements MetricSource {
  /**
   * A connection counts as heavy if its weight exceeds {@code capacity / HEAVY_DIVISOR}. The class
   * comment defines weight.
   */
  private static final int HEAVY_DIVISOR = 1024;

  /**
   * The capacity is divided into this many equal steps. The listener is called when memory use
   * moves to a different step.
   */
  private static final int STEPS = 16;

  private static final long WARNING_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final LongSupplier nanos;
  private final EventLog log;

  // Any thread may read and write the following counters. The counters are read one after another,
  // so their sum may be inaccurate during concurrent changes.

  /** The bytes reserved by accounts that are neither evicted nor closed. */
  private final AtomicLong staying = new AtomicLong();

  /** The bytes still reserved by evicted or closed accounts. */
  private final AtomicLong departing = new AtomicLong();

  /** The number of accounts that are evicted and not yet closed. */
  private final AtomicInteger pendingEvictions = new AtomicInteger();

  private final AtomicLong refusals = new AtomicLong();
  private final AtomicLong evictions = new AtomicLong();
  private final AtomicLong nextWarningNanos;

  /** Whether a thread is choosing accounts to evict. Only one thread at a time may do so. */
  private final AtomicBoolean isEvicting = new AtomicBoolean();

  /** Whether a thread is calling the listener. */
  private final AtomicBoolean isReporting = new AtomicBoolean();

  /** The open accounts. Access is synchronized on the set itself. */
  private final Set<MemoryAccount> accounts = new LinkedHashSet<>();

  // The following fields are rarely written. Every thread that calls settle() reads them.
  private volatile long capacity;
  private volatile long reportedBytes;
  private volatile LongConsumer listener = ignored -> {};

  /**
   * Creates the memory limit, with no accounts open yet.
   *
   * @param capacity the limit in bytes, at least 1024
   * @param nanos a monotonic clock
   */
  public ClientMemory(long capacity, LongSupplier nanos, EventLog log) {
    this.capacity = checked(capacity);
    this.nanos = nanos;
    this.log = log;
    this.nextWarningNanos = new AtomicLong(nanos.getAsLong());
  }

  /** The limit in bytes. */
  public long capacity() {
    return capacity;
  }

  /** Changes the limit, for example to leave more of the heap to the storage engine. */
  public void setCapacity(long bytes) {
    capacity = checked(bytes);
    settle();
  }

  /** The bytes in use. */
  public long usedBytes() {
    return staying.get() + departing.get();
  }

  /**
   * Whether evicted connections still hold their memory. Transports should read as little as
   * possible meanwhile.
   */
  public boolean isReclaiming() {
    return pendingEvictions.get() > 0;
  }

  /**
   * Sets the listener for memory use. The listener receives the bytes in use, rounded down,
   * whenever that number has changed by a sixteenth of the capacity. The listener runs on any
   * thread and must not block. A cache can use these notifications to free memory.
   */
  public void onChange(LongConsumer usedBytes) {
    listener = usedBytes;
  }

  /**
   * Opens the account of a connection. The caller limits the number of connections, so that their
   * fixed memory does not use up the limit.
   *
   * @param client names the client in the log
   * @param fixedBytes the memory of the idle connection; this memory does not count toward the
   *     connection's weight
   * @param evict closes the connection, and then the account, without waiting for the client. This
   *     action runs at most once, on any thread, and must not block
   */
  public MemoryAccount open(String client, long fixedBytes, Runnable evict) {
    MemoryAccount account = new MemoryAccount(this, client, fixedBytes, evict);
    reserve(account.reservedBytes(), false);
    synchronized (accounts) {
      accounts.add(account);
    }
    settle();
    return account;
  }

  /**
   * Evicts up to {@code count} idle connections, longest idle first. A connection is idle if no
   * memory has been charged to it for {@code idleMillis}. A transport calls this method on reaching
   * its connection limit.
   */
  public void evictIdle(int count, long idleMillis) {
    record Idle(MemoryAccount account, long nanos) {}
    long now = nanos();
    openAccounts().stream()
        .map(account -> new Idle(account, account.idleNanos(now)))
        .filter(idle -> idle.nanos >= TimeUnit.MILLISECONDS.toNanos(idleMillis))
        .sorted(Comparator.comparingLong(Idle::nanos).reversed())
        .limit(count)
        .forEach(idle -> idle.account.evict());
  }

  @Override
  public void collect(MetricSink sink) {
    sink.gauge("cairn_client_memory_bytes", "Memory held by client connections.").add(usedBytes());
    sink.gauge(
            "cairn_client_memory_limit_bytes",
            "The limit on the memory held by client connections.")
        .add(capacity);
    sink.counter(
            "cairn_client_memory_refusals_total",
            "Allocations refused because client connections reached their memory limit.")
        .add(refusals.get());
    sink.counter(
            "cairn_client_memory_evictions_total",
            "Client connections closed because client connections reached their memory " + "limit.")
        .add(evictions.get());
  }

  long nanos() {
    return nanos.getAsLong();
  }

  boolean isHeavy(long weight) {
    return weight > capacity / HEAVY_DIVISOR;
  }

  /**
   * Whether an account may reserve {@code bytes} additional bytes. {@code weight} is the weight
   * that the account would then have.
   */
  boolean admits(long bytes, long weight) {
    long limit = isHeavy(weight) ? lowWater() : capacity + capacity / 4;
    return usedBytes() + bytes <= limit;
  }

  /**
   * Changes the reservation of an account. The caller must then call {@link #settle} while holding
   * no lock.
   */
  void reserve(long change, boolean isDeparting) {
    (isDeparting ? departing : staying).addAndGet(change);
  }

  /** Records that an account with {@code reservedBytes} was evicted or closed. */
  void departs(long reservedBytes) {
    staying.addAndGet(-reservedBytes);
    departing.addAndGet(reservedBytes);
  }

  void evicted() {
    pendingEvictions.incrementAndGet();
    evictions.incrementAndGet();
  }

  void closed(MemoryAccount account, boolean wasEvicted) {
    synchronized (accounts) {
      accounts.remove(account);
    }
    if (wasEvicted) {
      pendingEvictions.decrementAndGet();
    }
    settle();
  }

  void refused(MemoryAccount account) {
    refusals.incrementAndGet();
    warn("refused a request", account);
  }

  /**
   * Enforces the memory limit after reservations have changed, evicting connections if necessary.
   */
  void settle() {
    // While this thread evicts, other threads keep charging memory but cannot evict. So check the
    // limit again after each eviction.
    boolean hasEvicted = true;
    while (hasEvicted && staying.get() > capacity && isEvicting.compareAndSet(false, true)) {
      try {
        hasEvicted = evictHeaviest();
      } finally {
        isEvicting.set(false);
      }
    }
    // One thread reports at a time, or an older value could reach the listener last. That thread
    // looks again afterwards, for the sake of those that it kept from reporting.
    while (roundedBytes() != reportedBytes && isReporting.compareAndSet(false, true)) {
      try {
        reportedBytes = roundedBytes();
        listener.accept(reportedBytes);
      } finally {
        isReporting.set(false);
      }
    }
  }

  private long roundedBytes() {
    long used = usedBytes();
    return used - used % (capacity / STEPS);
  }

  /** Evicts the heaviest accounts, and returns whether any account was evicted. */
  private boolean evictHeaviest() {
    long now = nanos();
    List<EvictionChoice.Candidate> candidates = new ArrayList<>();
    for (MemoryAccount account : openAccounts()) {
      account.candidate(now).ifPresent(candidates::add);
    }
    boolean hasEvicted = false;
    for (MemoryAccount chosen : EvictionChoice.of(candidates, capacity, lowWater())) {
      if (staying.get() > lowWater() && chosen.evict()) {
        hasEvicted = true;
        warn("closed a connection", chosen);
      }
    }
    return hasEvicted;
  }

  private List<MemoryAccount> openAccounts() {
    synchronized (accounts) {
      return List.copyOf(accounts);
    }
  }

  private static long checked(long capacity) {
    if (capacity < HEAVY_DIVISOR) {
      throw new IllegalArgumentException("expected at least 1024 bytes, not '" + capacity + "'");
    }
    return capacity;
  }

  private long lowWater() {
    return capacity - capacity / 8;
  }

  private void warn(String action, MemoryAccount account) {
    long now = nanos();
    long next = nextWarningNanos.get();
    if (now - next >= 0 && nextWarningNanos.compareAndSet(next, now + WARNING_INTERVAL_NANOS)) {
      log.warn(
          action
              + " because clients hold all the memory reserved for them; check this client for"
              + " leaked calls or watchers, or raise --memory-budget",
          field("remote-addr", account.client()),
          field("connection-bytes", account.reservedBytes()),
          field("limit-bytes", capacity),
          field("refusals-total", refusals.get()),
          field("evictions-total", evictions.get()));
    }
  }
}
