// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.admission;

import io.cairn.kernel.peer.PeerCalls;
import io.cairn.kernel.peer.PeerPoll;
import io.cairn.kernel.peer.PeerRequest;
import io.cairn.kernel.peer.PeerResponse.MemoryLimits;
import io.cairn.kernel.request.ServiceContext;
import io.cairn.spi.consensus.Configuration;
import io.cairn.spi.environment.ThreadSafe;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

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
  private final MemoryLimits own;
  private final PeerPoll poll;

  // Whether the other members were recently asked for their limits. A request thread sets the flag
  // when it starts a refresh. The background lane clears the flag when the next refresh is due.
  private final AtomicBoolean isFresh = new AtomicBoolean();

  // The background lane writes these limits, and request threads read them.
  private volatile Limit indexBytes;
  private volatile Limit leases;

  ClusterLimits(ServiceContext context, PeerCalls calls, MemoryLimits own) {
    this.context = context;
    this.own = own;
    this.poll = new PeerPoll(calls, new PeerRequest.MemoryLimits(), INTERVAL_NANOS);
    this.indexBytes = new Limit(own.indexBytes(), context.options().memberId());
    this.leases = new Limit(own.leases(), context.options().memberId());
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
    context.tasks().after(INTERVAL_NANOS, () -> isFresh.set(false));
    List<Long> others = listOthers();
    poll.retain(others);
    publish();
    for (long member : others) {
      context.tasks().whenDone(poll.ask(member), (_, _) -> publish());
    }
  }

  private List<Long> listOthers() {
    Configuration configuration = context.consensus().status().configuration();
    return Stream.concat(configuration.voters().stream(), configuration.learners().stream())
        .filter(member -> member != context.options().memberId())
        .toList();
  }

  private void publish() {
    indexBytes = smallest(MemoryLimits::indexBytes);
    leases = smallest(MemoryLimits::leases);
  }

  private Limit smallest(ToLongFunction<MemoryLimits> kind) {
    Limit smallest = new Limit(kind.applyAsLong(own), context.options().memberId());
    for (long member : listOthers()) {
      long value = kind.applyAsLong(poll.find(member, MemoryLimits.class).orElse(own));
      if (value < smallest.value()) {
        smallest = new Limit(value, member);
      }
    }
    return smallest;
  }
}
