// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import static io.cairn.spi.store.Caller.LOCAL;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Keeps the target's leases from expiring, whatever happens to the source or the replay. */
final class LeaseRenewer {
  private static final Duration INTERVAL = Duration.ofMillis(300);

  /** Frequent renewals leave most of a TTL for a restart of the command. */
  private static final int RENEWALS_PER_TTL = 10;

  private record Renewal(long nanos, long ttlSeconds) {
    boolean isDue(long nowNanos) {
      return nowNanos - nanos >= TimeUnit.SECONDS.toNanos(ttlSeconds) / RENEWALS_PER_TTL;
    }
  }

  private final Host host;
  private final Side target;
  private final Map<Long, Renewal> renewed = new ConcurrentHashMap<>();
  private final Queue<Long> granted = new ConcurrentLinkedQueue<>();

  LeaseRenewer(Host host, Side target) {
    this.host = host;
    this.target = target;
  }

  /** The shortest TTL of all leases, or 0 if there are none. */
  long shortestTtlSeconds() {
    return renewed.values().stream()
        .mapToLong(Renewal::ttlSeconds)
        .filter(ttl -> ttl > 0)
        .min()
        .orElse(0);
  }

  /** Reports a grant. The ID may have belonged to a lease with a longer TTL. */
  void granted(long lease) {
    granted.add(lease);
  }

  /** Renews the wanted leases that are due, and pauses. */
  void step(Predicate<Long> isWanted) throws InterruptedException {
    for (Long lease = granted.poll(); lease != null; lease = granted.poll()) {
      renewed.remove(lease);
    }
    Set<Long> leases = target.leases();
    leases.removeIf(isWanted.negate());
    renewed.keySet().retainAll(leases);
    long now = host.nanos();
    List<Long> due =
        leases.stream()
            .filter(id -> renewed.getOrDefault(id, new Renewal(now, 0)).isDue(now))
            .toList();
    for (var lease : target.each(due, id -> target.store().lease().keepAlive(LOCAL, id))) {
      renewed.put(lease.id(), new Renewal(now, lease.ttlSeconds()));
    }
    host.sleep(INTERVAL);
  }

  /** Renews {@code leases} at once, and returns those that the target no longer has. */
  List<Long> renew(Set<Long> leases) throws InterruptedException {
    return target.each(leases, id -> target.store().lease().keepAlive(LOCAL, id)).stream()
        .filter(lease -> lease.ttlSeconds() <= 0)
        .map(lease -> lease.id())
        .toList();
  }
}
