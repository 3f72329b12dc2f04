// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.admission;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.kernel.admission.ClusterLimits.Limit;
import io.cairn.kernel.admission.PrefixShares.Share;
import io.cairn.kernel.index.DeletionCost;
import io.cairn.kernel.index.KeyIndex;
import io.cairn.kernel.peer.PeerCalls;
import io.cairn.kernel.peer.PeerResponse.MemoryLimits;
import io.cairn.kernel.request.ServiceContext;
import io.cairn.kernel.state.StateView;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.store.Operation;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Refuses puts while the key index is at its limit, above which lies a small {@link Reserve}.
 * Refuses lease grants while the number of leases is at its limit. Deletions, revocations and
 * compactions are never refused, and no alarm is raised: writes resume as soon as there is memory
 * again.
 *
 * <p>Deletions make the index grow until the next compaction. The reserve grows by as much, so a
 * cleanup stops no small prefix.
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
   * The reserve is this part of the limit. The memory above the limit is needed for deletions, and
   * a write takes little of the index.
   */
  private static final int RESERVE_DIVISOR = 32;

  /** Deletions are measured again after a compaction, or a change by this part of the reserve. */
  private static final int CHANGE_DIVISOR = 4;

  private record Measured(DeletionCost cost, long compactRevision, long indexBytes) {}

  final Refusals refusedPuts;

  private final ServiceContext context;
  private final MemoryLimits own;
  private final ClusterLimits limits;
  private final Refusals refusedGrants;

  // The admission lane owns these two.
  private final Reserve reserve;
  private @Nullable Measured measured;

  /** Subscribes to published states, so it must be called before the first entry is applied. */
  MemoryAdmission(ServiceContext context, PeerCalls calls) {
    this.context = context;
    this.own =
        new MemoryLimits(
            context.options().memory().indexBytes(),
            Math.max(LEASES_MIN, context.options().memory().leaseBytes() / LEASE_BYTES));
    this.limits = new ClusterLimits(context, calls, own);
    this.refusedPuts = new Refusals(context);
    this.refusedGrants = new Refusals(context);
    this.reserve =
        new Reserve(
            context.statePublisher(),
            key ->
                KeyIndex.bytesOfKey(key.keyLength())
                    + DeletionCost.HISTORY_BYTES * key.footprint().historyRecords());
    context
        .statePublisher()
        .listen((_, after) -> after.store().index().admitsUpTo(limits.indexBytes().value()));
  }

  MemoryLimits ownLimits() {
    return own;
  }

  /** Whether this many more bytes certainly fit into the key index. */
  boolean fits(long bytes) {
    limits.refresh();
    return indexBytes() + bytes <= limits.indexBytes().value();
  }

  /**
   * Whether {@code write} may be proposed.
   *
   * @param bytes what the write and those in flight add to the key index at most
   */
  @OnLane("admission")
  boolean admits(Operation write, long bytes) {
    if (fits(bytes)) {
      return true;
    }
    Limit limit = limits.indexBytes();
    long reserveBytes = limit.value() / RESERVE_DIVISOR;
    DeletionCost deletions = deletionCost(reserveBytes / CHANGE_DIVISOR);
    long used = indexBytes() + bytes - deletions.keptBytes() / 4 * 3 - limit.value();
    Optional<Share> refused =
        used <= 0
            ? Optional.empty()
            : reserve.findRefusal(write, used, reserveBytes + deletions.addedBytes());
    if (refused.isPresent() && refusedPuts.add(refused.get().name())) {
      context
          .log()
          .warn(
              "the key index has reached its memory limit, so puts below this prefix are refused;"
                  + " delete keys and compact, or raise --index-memory-limit or the memory of the"
                  + " member with the lowest limit",
              field("prefix", refused.get().name()),
              field("used", indexBytes()),
              field("limit", limit.value()),
              field("limiting-member-id", Long.toHexString(limit.member())));
    }
    return refused.isEmpty();
  }

  /** Whether puts were refused of late, and the index is still nearly full. */
  boolean isRefusing() {
    long limit = limits.indexBytes().value();
    return refusedPuts.hasRecent() && indexBytes() > limit - limit / RESERVE_DIVISOR;
  }

  /** Whether another lease may be granted. {@code leases} is the current number of leases. */
  boolean admitsLease(int leases) {
    limits.refresh();
    Limit limit = limits.leases();
    if (leases >= limit.value() && refusedGrants.add("")) {
      context
          .log()
          .warn(
              "the number of leases has reached its limit, so grants are refused; revoke leases,"
                  + " or raise --memory-budget of the member with the lowest limit",
              field("used", leases),
              field("limit", limit.value()),
              field("limiting-member-id", Long.toHexString(limit.member())));
    }
    return leases < limit.value();
  }

  void collect(MetricSink sink) {
    sink.gauge("cairn_index_bytes", "Memory of the key index that counts toward its limit.")
        .add(indexBytes());
    sink.gauge("cairn_index_limit_bytes", "This member's limit on the memory of the key index.")
        .add(own.indexBytes());
    MetricSink.Values refusals =
        sink.counter(
            "cairn_memory_refusals_total", "Writes refused because a memory limit was reached.");
    refusals.add(refusedPuts.count(), "limit", "index");
    refusals.add(refusedGrants.count(), "limit", "leases");
  }

  private long indexBytes() {
    return context.statePublisher().state().store().index().chargedBytes();
  }

  private DeletionCost deletionCost(long toleratedBytes) {
    try (StateView view = StateView.pin(context.statePublisher())) {
      long revision = view.state().compactRevision();
      long bytes = indexBytes();
      if (measured == null
          || measured.compactRevision() != revision
          || Math.abs(bytes - measured.indexBytes()) > toleratedBytes) {
        measured = new Measured(view.keys().deletionCost(revision), revision, bytes);
      }
      return measured.cost();
    }
  }
}
