// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import io.cairn.operations.ToolException;
import io.cairn.spi.environment.EventLog;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Gathers the evidence for each {@link Phase}. Every method can be repeated after a failure. */
final class Inquiry {
  /** A round of the proof that takes this long leaves little for the next one. */
  private static final Duration SHORT_ROUND = Duration.ofMillis(400);

  private static final int ROUNDS_MAX = 8;

  private final Host host;
  private final Members source;
  private final Members target;
  private final Copy copy;
  private final Users users;
  private final Capacity capacity;
  private final Hashes hashes;
  private final Proof proof;
  private List<Finding> limits = List.of();
  private int turn;

  Inquiry(
      Host host,
      Members source,
      Members target,
      Copy copy,
      boolean comparesPasswords,
      EventLog log) {
    this.host = host;
    this.source = source;
    this.target = target;
    this.copy = copy;
    users = new Users(source, target, comparesPasswords);
    capacity = new Capacity(source, target);
    hashes = new Hashes(host, copy.compactions, log);
    proof = new Proof(host, source, target, copy.compactions, hashes, copy.position);
  }

  /** Finds the members that serve. */
  void count() throws ToolException, InterruptedException {
    var _ = source.count();
    var _ = target.count();
  }

  /** Hashes one member of each cluster, each time another. Returns false if that must wait. */
  boolean sampleHashes() throws ToolException, InterruptedException {
    List<Side> sources = source.serving();
    List<Side> targets = target.serving();
    boolean isEqual =
        hashes
            .compare(
                List.of(sources.get(turn % sources.size())),
                List.of(targets.get(turn % targets.size())))
            .isPresent();
    turn += isEqual ? 1 : 0;
    return isEqual;
  }

  /** Checks the members, the users and the limits. */
  Phase.Evidence check(Phase phase) throws ToolException, InterruptedException {
    Census sources = source.count();
    Census targets = target.count();
    limits = capacity.compare(sources, targets);
    return new Phase.Evidence(sources, targets, findings(phase), Phase.Proven.NOTHING);
  }

  /** Does all the slow work of a switch, the slowest first. */
  Phase.Evidence beforeFence() throws ToolException, InterruptedException {
    count();
    copy.catchUp();
    copy.writes.voidOwn();
    copy.compactions.level();
    Phase.Proven proven = proof.extend();
    Phase.Evidence checked = check(Phase.PREPARING);
    copy.catchUp();
    copy.awaitQuietMoment();
    for (int round = 0; round < ROUNDS_MAX; round++) {
      long beganNanos = host.nanos();
      proven = proof.extend();
      if (host.since(beganNanos).compareTo(SHORT_ROUND) < 0) {
        break;
      }
    }
    return new Phase.Evidence(checked.source(), checked.target(), checked.findings(), proven);
  }

  /** The target must have been drained. */
  Phase.Evidence underFence(Phase.Evidence before) throws ToolException, InterruptedException {
    try {
      List<Finding> findings = findings(Phase.FENCED);
      Phase.Proven proven = proof.extend();
      copy.writes.voidOwn();
      // No write of this command can act from here on, so these revisions are final.
      return new Phase.Evidence(
          source.probeServing(before.source()),
          target.probeServing(before.target()),
          findings,
          proven);
    } catch (StepFailure failure) {
      count(); // The next attempt needs other connections.
      throw failure;
    }
  }

  Phase.Evidence afterSwitch(Phase.Evidence switched) throws ToolException, InterruptedException {
    Census sources = source.probeAll(switched.source());
    List<Finding> changes = List.of();
    // A failure to read the users must not hide a fence that has fallen.
    if (!sources.serving().isEmpty()
        && sources.serving().stream()
            .allMatch(member ->
                member.refusesWrites() && member.revision() == switched.proven().revision())) {
      changes = users.findChanges(source.serving().getFirst());
    }
    return new Phase.Evidence(sources, switched.target(), changes, switched.proven());
  }

  private List<Finding> findings(Phase phase) throws InterruptedException {
    List<Finding> stalls =
        copy.position.findStall().stream().<Finding>map(Finding.Obstacle::new).toList();
    return Stream.of(stalls, limits, capacity.findAlarms(), users.compare(phase))
        .flatMap(List::stream)
        .toList();
  }
}
