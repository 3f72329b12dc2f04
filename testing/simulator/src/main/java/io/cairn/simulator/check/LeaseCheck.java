// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.check;

import io.cairn.kernel.command.Command;
import io.cairn.simulator.history.LeasePromise;
import io.cairn.simulator.history.LogEntry;
import io.cairn.simulator.history.Operation;
import io.cairn.spi.environment.OnLane;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks that no lease expires earlier than promised.
 *
 * <p>An acknowledged grant or keep-alive promises that the lease will last for its TTL. The TTL is
 * measured from when the client sent the request, because no member can have started its timer
 * earlier. A leader expires a lease only after the TTL has elapsed. The log must therefore show no
 * expiry before the last promised TTL has run out. An expiry appears in the log as a revoke command
 * tagged with the leader's term. The check uses true time rather than members' clocks, and allows
 * for clock drift.
 */
@OnLane("owner")
public final class LeaseCheck {
  private static final double NANOS_PER_SECOND = 1e9;

  private LeaseCheck() {}

  /**
   * Checks all leases of a run.
   *
   * @param clockRateMax the highest clock rate relative to true time, such as 1.1
   */
  public static List<Violation> run(
      List<LogEntry> log, List<LeasePromise> promises, double clockRateMax) {
    List<Violation> violations = new ArrayList<>();
    Map<Long, List<LeasePromise>> byLease = new TreeMap<>();
    for (LeasePromise promise : promises) {
      byLease.computeIfAbsent(promise.lease(), _ -> new ArrayList<>()).add(promise);
    }
    Map<Long, LogEntry> granted = new TreeMap<>();
    for (LogEntry entry : log) {
      if (entry.command() instanceof Command.LeaseGrant grant) {
        granted.putIfAbsent(grant.id(), entry);
      } else if (entry.command()
          instanceof Command.LeaseRevoke(long id, long decidedInTerm, long grantIndex)) {
        boolean expires = decidedInTerm != 0 && decidedInTerm == entry.term();
        LogEntry grant = granted.get(id);
        if (expires && grant != null && (grantIndex == 0 || grantIndex == grant.index())) {
          granted.remove(id);
          checkExpiry(
              entry,
              grant.appliedNanos(),
              byLease.getOrDefault(id, List.of()),
              clockRateMax,
              violations);
        } else if (decidedInTerm == 0) {
          granted.remove(id);
        }
      }
    }
    return violations;
  }

  /** Checks that no lease is renewed between its acknowledged revocation and its next grant. */
  public static List<Violation> ofRevoked(
      List<LogEntry> log, List<Operation> operations, List<LeasePromise> promises) {
    List<Violation> violations = new ArrayList<>();
    Map<Long, Operation> byNumber = new TreeMap<>();
    operations.forEach(operation -> byNumber.put(operation.number(), operation));
    Map<Long, Long> nextGrantNanos = new TreeMap<>();
    for (LogEntry entry : log.reversed()) {
      Operation call = byNumber.get(entry.operation());
      if (entry.command() instanceof Command.LeaseGrant grant) {
        nextGrantNanos.put(grant.id(), entry.appliedNanos());
      } else if (entry.command() instanceof Command.LeaseRevoke revoke
          && call != null
          && call.isOk()) {
        long until = nextGrantNanos.getOrDefault(revoke.id(), Long.MAX_VALUE);
        promises.stream()
            .filter(promise -> promise.lease() == revoke.id() && !promise.grant())
            .filter(
                each -> each.calledNanos() > call.returnedNanos() && each.returnedNanos() < until)
            .forEach(promise ->
                violations.add(
                    new Violation("L", "entry " + entry.index() + " revoked before " + promise)));
      }
    }
    return violations;
  }

  private static void checkExpiry(
      LogEntry expiry,
      long grantedNanos,
      List<LeasePromise> promises,
      double clockRateMax,
      List<Violation> violations) {
    for (LeasePromise promise : promises) {
      // Skip promises that predate this lease's grant. They belong to an earlier lease with the
      // same ID.
      boolean about =
          promise.grant()
              ? promise.returnedNanos() >= grantedNanos
              : promise.calledNanos() >= grantedNanos;
      if (!about) {
        continue;
      }
      // Ignore a response that was still in flight when the lease expired. The client cannot have
      // relied on a promise that it had not received.
      long until =
          promise.calledNanos() + (long) (promise.ttlSeconds() * NANOS_PER_SECOND / clockRateMax);
      if (promise.returnedNanos() < expiry.appliedNanos() && expiry.appliedNanos() < until) {
        violations.add(
            new Violation(
                "L",
                "lease expired at "
                    + expiry.appliedNanos()
                    + " ns in entry "
                    + expiry.index()
                    + ", promised until "
                    + until
                    + " ns by "
                    + promise));
      }
    }
  }
}
