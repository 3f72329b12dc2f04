// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.admission;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.kernel.admission.ClusterLimits.Limit;
import io.cairn.kernel.index.KeyIndex;
import io.cairn.kernel.peer.PeerCalls;
import io.cairn.kernel.peer.PeerResponse.MemoryLimits;
import io.cairn.kernel.request.ServiceContext;
import io.cairn.kernel.state.State;
import io.cairn.kernel.state.StateView;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.TxnRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * Refuses puts while the key index is at its limit, and refuses lease grants while the number of
 * leases is at its limit. Deletions, revocations and compactions are never refused, and no alarm is
 * raised: writes resume as soon as there is memory again.
 *
 * <p>A compaction keeps the tombstones that were written at the compact revision itself. Only a
 * quarter of their size counts toward the limit. Otherwise the index could stay full forever after
 * "delete everything, then compact". Removing the tombstones takes a compaction at a newer
 * revision. With no keys left, only a put can create a newer revision, and the full index would
 * block every put.
 */
@ThreadSafe
public final class MemoryAdmission {
  /** At least this many leases are allowed, even if little memory is available. */
  public static final int LEASES_MIN = 10_000;

  /** The heap memory that the leader uses for a lease with no attached keys. */
  static final int LEASE_BYTES = 288;

  /**
   * In-flight writes that add at most this many bytes to the index do not count toward its limit.
   * Together they add only a few megabytes, because the number of waiting proposals is limited.
   */
  private static final long UNCOUNTED_BYTES_MAX = 256;

  private static final long LOG_INTERVAL_NANOS = 60_000_000_000L;

  /** The index memory used by the tombstones that were written at the compact revision. */
  private record Tombstones(long compactRevision, long bytes) {}

  private final ServiceContext context;
  private final MemoryLimits own;
  private final ClusterLimits limits;
  private final LongAdder inFlightBytes = new LongAdder();
  private final Refusals refusedPuts;
  private final Refusals refusedGrants;

  // Whether a task to count the tombstones has been scheduled but has not started yet.
  private final AtomicBoolean isCountDue = new AtomicBoolean();

  // The background lane writes this field, and request threads read it.
  private volatile Tombstones tombstones = new Tombstones(-1, 0);

  /**
   * Creates the admission check and subscribes to published states. Call this constructor before
   * the first entry is applied.
   */
  public MemoryAdmission(ServiceContext context, PeerCalls calls) {
    this.context = context;
    this.own =
        new MemoryLimits(
            context.options().memory().indexBytes(),
            Math.max(LEASES_MIN, context.options().memory().leaseBytes() / LEASE_BYTES));
    this.limits = new ClusterLimits(context, calls, own);
    this.refusedPuts =
        new Refusals(
            "the key index has reached its memory limit, so puts are refused; delete"
                + " keys and compact, or raise --index-memory-limit or the memory of the member"
                + " with the lowest limit");
    this.refusedGrants =
        new Refusals(
            "the number of leases has reached its limit, so grants are refused; revoke"
                + " leases, or raise --memory-budget of the member with the lowest limit");
    context
        .statePublisher()
        .listen((before, after) -> {
          after.store().index().admitsUpTo(limits.indexBytes().value());
          if (after.compactRevision() != before.compactRevision()
              && indexBytes(after) > limits.indexBytes().value() / 4 * 3) {
            countTombstonesSoon();
          }
        });
  }

  /** Returns this member's own memory limits, which it reports to other members on request. */
  public MemoryLimits ownLimits() {
    return own;
  }

  /**
   * Estimates the maximum number of bytes that an operation adds to the key index. Deletions are
   * ignored.
   */
  public static long cost(Operation operation) {
    return switch (operation) {
      case PutRequest put -> KeyIndex.bytesOfKey(put.key().length()) * (put.lease() == 0 ? 1 : 2);
      case TxnRequest txn -> Math.max(cost(txn.success()), cost(txn.failure()));
      case RangeRequest _, DeleteRequest _, Operation.Missing _ -> 0;
    };
  }

  private static long cost(List<Operation> operations) {
    long sum = 0;
    for (Operation operation : operations) {
      sum += cost(operation);
    }
    return sum;
  }

  /**
   * Whether a write with the given {@link #cost} may be proposed. A cost of 0 is always admitted.
   */
  public boolean admitsWrite(long cost) {
    if (cost == 0) {
      return true;
    }
    limits.refresh();
    Limit limit = limits.indexBytes();
    State state = context.statePublisher().state();
    long used = indexBytes(state) + inFlightBytes.sum();
    if (used + cost <= limit.value()) {
      return true;
    }
    Tombstones counted = tombstones;
    if (counted.compactRevision() != state.compactRevision()) {
      countTombstonesSoon();
    } else if (used + cost - counted.bytes() / 4 * 3 <= limit.value()) {
      return true;
    }
    refusedPuts.add(used, limit);
    return false;
  }

  /**
   * Counts an admitted write against the index limit while the write is in flight, that is, until
   * {@code outcome} completes. Returns {@code outcome}.
   */
  public <R> CompletableFuture<R> inFlight(long cost, CompletableFuture<R> outcome) {
    if (cost > UNCOUNTED_BYTES_MAX) {
      inFlightBytes.add(cost);
      var _ = outcome.whenComplete((_, _) -> inFlightBytes.add(-cost));
    }
    return outcome;
  }

  /** Whether another lease may be granted. {@code leases} is the current number of leases. */
  public boolean admitsLease(int leases) {
    limits.refresh();
    Limit limit = limits.leases();
    if (leases >= limit.value()) {
      refusedGrants.add(leases, limit);
      return false;
    }
    return true;
  }

  /**
   * Reports the size of the key index, this member's memory limit for it, and the number of refused
   * requests.
   */
  public void collect(MetricSink sink) {
    sink.gauge("cairn_index_bytes", "Off-heap memory used or reserved by the key index.")
        .add(indexBytes(context.statePublisher().state()));
    sink.gauge("cairn_index_limit_bytes", "This member's limit on the memory of the key index.")
        .add(own.indexBytes());
    MetricSink.Values refusals =
        sink.counter(
            "cairn_memory_refusals_total", "Writes refused because a memory limit was reached.");
    refusals.add(refusedPuts.count.sum(), "limit", "index");
    refusals.add(refusedGrants.count.sum(), "limit", "leases");
  }

  private static long indexBytes(State state) {
    return state.store().index().chargedBytes();
  }

  private void countTombstonesSoon() {
    if (isCountDue.compareAndSet(false, true)) {
      context.background().execute(this::countTombstones);
    }
  }

  private void countTombstones() {
    isCountDue.set(false);
    try (StateView view = StateView.pin(context.statePublisher())) {
      long revision = view.state().compactRevision();
      if (revision != tombstones.compactRevision()) {
        tombstones = new Tombstones(revision, view.keys().tombstoneBytes(revision));
      }
    }
  }

  /**
   * Counts the requests that are refused because of one limit, and logs at most one refusal per
   * minute.
   */
  private final class Refusals {
    private final String message;
    private final LongAdder count = new LongAdder();

    // The time of the last log message. Only the thread that succeeds in updating this value logs
    // the next message.
    private final AtomicLong loggedNanos =
        new AtomicLong(context.time().nanos() - LOG_INTERVAL_NANOS);

    Refusals(String message) {
      this.message = message;
    }

    void add(long used, Limit limit) {
      count.increment();
      long now = context.time().nanos();
      long logged = loggedNanos.get();
      if (now - logged >= LOG_INTERVAL_NANOS && loggedNanos.compareAndSet(logged, now)) {
        context
            .log()
            .warn(
                message,
                field("used", used),
                field("limit", limit.value()),
                field("limiting-member-id", Long.toHexString(limit.member())));
      }
    }
  }
}
