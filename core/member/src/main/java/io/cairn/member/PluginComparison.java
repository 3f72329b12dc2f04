// SPDX-License-Identifier: Apache-2.0
package io.cairn.member;

import io.cairn.kernel.cluster.MemberRegistry;
import io.cairn.kernel.cluster.Membership;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.metrics.MetricSource;
import io.cairn.spi.plugin.HealthCheck;
import io.cairn.spi.plugin.HealthCheck.Problem;
import io.cairn.spi.store.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Compares this member's plugins with those that the other members have announced. */
@ThreadSafe
final class PluginComparison implements HealthCheck, MetricSource {
  private final MemberRegistry members;
  private final long self;
  private final MemberHost host;
  private final AnnouncedPlugins own;
  private final EventLog log;
  private final CompletableFuture<Void> admitted = new CompletableFuture<>();

  // Written under the lock. Probes and metrics read it without.
  private volatile List<Problem> problems = List.of();

  // Guarded by this.
  private boolean isRegistered;

  PluginComparison(MemberRegistry members, long self, MemberHost host, EventLog log) {
    this.members = members;
    this.self = self;
    this.host = host;
    this.own = host.plugins();
    this.log = log;
  }

  /**
   * Begins to compare, once the member is up to date. The result completes when no other member
   * requires a plugin that this one lacks.
   */
  CompletableFuture<Void> start() {
    host.publish(this);
    members.listen((_, _) -> compare());
    compare();
    return admitted;
  }

  @Override
  public List<Problem> problems() {
    return problems;
  }

  @Override
  public void collect(MetricSink sink) {
    sink.gauge(
            "cairn_plugin_differences",
            "Members with other interceptors, versions or options, and members that require a"
                + " plugin which this one lacks.")
        .add(problems.size());
  }

  private synchronized void compare() {
    List<Problem> found = new ArrayList<>();
    Membership membership = members.membership();
    for (Membership.Release release : membership.releases()) {
      String name = membership.findMember(release.member()).map(Member::name).orElse("");
      // A member's name is stored just after its first announcement.
      if (release.member() != self && !name.isEmpty()) {
        AnnouncedPlugins.parse(release.version())
            .flatMap(other -> findProblem(name, other))
            .ifPresent(found::add);
      }
    }
    for (Problem problem : found) {
      if (!problems.contains(problem)) {
        log.warn(
            "the members have different plugins or options",
            EventLog.field("problem", problem.what()),
            EventLog.field("remedy", problem.remedy()));
      }
    }
    problems = List.copyOf(found);
    // Until there is something to report, /readyz lists the same checks as etcd does.
    if (!isRegistered && !found.isEmpty()) {
      isRegistered = true;
      host.addCheck("plugins", this);
    }
    if (found.stream().noneMatch(problem -> problem.severity() == Severity.FAILURE)) {
      admitted.complete(null);
    }
  }

  private Optional<Problem> findProblem(String name, AnnouncedPlugins other) {
    List<String> missing = other.required().stream().filter(each -> !host.runs(each)).toList();
    if (!missing.isEmpty()) {
      return Optional.of(
          new Problem(
              admitted.isDone() ? Severity.WARNING : Severity.FAILURE,
              "The member '%s' requires the plugins %s. This member lacks them, and serves no client%s."
                  .formatted(name, missing, admitted.isDone() ? " after its next start" : ""),
              "Restart this member with the plugins, or that member without --required-plugins."));
    }
    if (!other.interceptors().equals(own.interceptors())) {
      return Optional.of(
          new Problem(
              Severity.WARNING,
              "The member '%s' runs the interceptors %s, but this member runs %s."
                  .formatted(name, other.interceptors(), own.interceptors()),
              "Clients can bypass a policy that a member lacks. Install it on all members, and"
                  + " name it in --required-plugins."));
    }
    List<String> differences = own.differencesOf(other);
    return differences.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Problem(
                Severity.WARNING,
                "The member '%s' differs from this one: %s."
                    .formatted(name, String.join("; ", differences)),
                "The members may enforce different rules. Finish the upgrade or the change of"
                    + " options on all of them."));
  }
}
