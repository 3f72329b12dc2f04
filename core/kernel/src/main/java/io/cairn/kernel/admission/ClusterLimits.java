// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.admission;

import io.cairn.kernel.peer.PeerCalls;
import io.cairn.kernel.peer.PeerRequest;
import io.cairn.kernel.peer.PeerResponse;
import io.cairn.kernel.peer.PeerResponse.MemoryLimits;
import io.cairn.kernel.request.ServiceContext;
import io.cairn.spi.consensus.Configuration;
import io.cairn.spi.environment.ThreadSafe;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.ToLongFunction;

/**
 * The smallest memory limits among the members. Every member must apply every admitted write, so
 * the member with the least memory sets the limits for the cluster.
 *
 * <p>The other members are asked for their limits every five seconds while this member receives
 * writes. A member's last reported limits stay in force until the member is removed, because that
 * member must be able to catch up after an outage. A member is ignored if it has never responded.
 */
@ThreadSafe
final class ClusterLimits {
  private static final long INTERVAL_NANOS = 5_000_000_000L;

  /** The value of a limit, and the ID of the member that imposes it. */
  record Limit(long value, long member) {}

  private final ServiceContext context;
  private final PeerCalls calls;

  // Maps each member ID, including this member's, to the member's limits. Only the background lane
  // accesses the map.
  private final Map<Long, MemoryLimits> known = new TreeMap<>();

  // Whether the other members were recently asked for their limits. A request thread sets the flag
  // when it starts a refresh. The background lane clears the flag when the next refresh is due.
  private final AtomicBoolean isFresh = new AtomicBoolean();

  // The background lane writes these limits, and request threads read them.
  private volatile Limit indexBytes;
  private volatile Limit leases;

  ClusterLimits(ServiceContext context, PeerCalls calls, MemoryLimits own) {
    this.context = context;
    this.calls = calls;
    known.put(context.options().memberId(), own);
    this.indexBytes = smallest(MemoryLimits::indexBytes);
    this.leases = smallest(MemoryLimits::leases);
    // The index size is unlimited only in tests, where all members have the same configuration. In
    // that case, mark the limits as fresh, so that the other members are never asked for theirs.
    isFresh.set(own.indexBytes() == Long.MAX_VALUE);
  }

  Limit indexBytes() {
    return indexBytes;
  }

  Limit leases() {
    return leases;
  }

  /**
   * Asks the other members for their memory limits in the background, unless they were asked
   * recently.
   */
  void refresh() {
    if (!isFresh.get() && isFresh.compareAndSet(false, true)) {
      context.background().execute(this::ask);
    }
  }

  private void ask() {
    var _ =
        context.scheduler().after(INTERVAL_NANOS, context.background(), () -> isFresh.set(false));
    long self = context.options().memberId();
    Configuration configuration = context.consensus().status().configuration();
    List<Long> others = new ArrayList<>(configuration.voters());
    others.addAll(configuration.learners());
    others.removeIf(member -> member == self);
    known.keySet().removeIf(member -> member != self && !others.contains(member));
    publish();
    for (long member : others) {
      var _ =
          calls
              .ask(member, new PeerRequest.MemoryLimits(), INTERVAL_NANOS)
              .thenAcceptAsync(response -> record(member, response), context.background()::execute);
    }
  }

  private void record(long member, PeerResponse response) {
    if (response instanceof MemoryLimits limits) {
      known.put(member, limits);
      publish();
    }
  }

  private void publish() {
    indexBytes = smallest(MemoryLimits::indexBytes);
    leases = smallest(MemoryLimits::leases);
  }

  private Limit smallest(ToLongFunction<MemoryLimits> kind) {
    Limit smallest = new Limit(Long.MAX_VALUE, context.options().memberId());
    for (Map.Entry<Long, MemoryLimits> member : known.entrySet()) {
      long value = kind.applyAsLong(member.getValue());
      if (value < smallest.value()) {
        smallest = new Limit(value, member.getKey());
      }
    }
    return smallest;
  }
}
