// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.operations.ToolException;
import io.cairn.spi.environment.EventLog;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** One run of the command. It acts on the decisions of {@link Phase}, and tells the operator. */
public final class Follower {
  private static final Duration TICK = Duration.ofMillis(500);
  private static final Duration UPKEEP_INTERVAL = Duration.ofSeconds(3);
  private static final int FIRST_CHECKS_MAX = 12;

  /** The options of a run. {@code accepted} has the words of {@code --accept}. */
  public record Settings(
      boolean targetIsCopy,
      Duration verifyInterval,
      boolean switches,
      Duration switchTimeout,
      boolean awaitsStop,
      Set<String> accepted) {}

  private final Host host;
  private final Members source;
  private final Members target;
  private final Settings settings;
  private final EventLog log;
  private final PrintStream out;
  private final Retries retries;
  private final Fence fence;
  private final Copy copy;
  private final Inquiry inquiry;
  private Phase phase;
  private List<String> reported = List.of();
  private Set<Long> handedOver = Set.of();

  /** When the last check began that found the source blocked. */
  private long sourceSeenNanos;

  private Follower(
      Retries retries, Members source, Members target, Settings settings, PrintStream out) {
    this.retries = retries;
    this.source = source;
    this.target = target;
    this.settings = settings;
    this.out = out;
    host = retries.host();
    log = retries.log();
    fence = new Fence(source.cluster(), target.cluster(), retries, out);
    copy = new Copy(host, source.cluster(), target.cluster(), settings.switches(), log);
    inquiry =
        new Inquiry(
            host, source, target, copy, !settings.accepted().contains(Finding.PASSWORDS), log);
    phase = settings.switches() ? Phase.CHECKING : Phase.FOLLOWING;
  }

  /** Returns only after a successful switch. */
  public static void run(
      Host host, Access from, Access to, Settings settings, EventLog log, PrintStream out)
      throws ToolException, InterruptedException {
    var retries = new Retries(host, log);
    try (Side source = retries.attempts(3, () -> Side.connect(host, "source", from));
        Side target = retries.call(() -> Side.connect(host, "target", to));
        Members sources = new Members(source, retries);
        Members targets = new Members(target, retries)) {
      new Follower(retries, sources, targets, settings, out).migrate();
    }
  }

  private void migrate() throws ToolException, InterruptedException {
    Phase.Evidence switched = null;
    try (Tasks tasks = new Tasks(retries)) {
      pair(tasks);
      if (!settings.switches()) {
        follow(tasks);
      }
      switched = switchOver(tasks);
    } catch (Divergence e) {
      new Quarantine(source, target, retries).impose(out);
      throw e;
    } catch (ForeignWrites.Unexplained e) {
      out.println("Warning: " + e.getMessage() + ".");
      new Quarantine(source, target, retries).imposeIfSourceReturns(out);
      throw e;
    } finally {
      boolean hasSwitched = switched != null;
      Tasks.uninterrupted(retries, () -> copy.leave(hasSwitched));
    }
    out.printf(
        "Switched at revision %d. The source refuses writes (%s members), and the target has the"
            + " same history and leases (%s members).%n",
        switched.proven().revision(), switched.source().share(), switched.target().share());
    reported.forEach(caveat -> out.println("  But " + caveat + "."));
    out.print(
        """
          1. Stop every member of the source. Until then it serves stale reads and renews leases.
          2. Then point the clients at the target, or restart the target on the source's addresses.
        To keep a way back, restart the source on ports that neither cluster has ever advertised,
        and follow in the other direction.
        """);
    if (settings.awaitsStop()) {
      awaitStop(switched);
    } else {
      out.println(
          "With --no-wait, nothing renews the target's leases, or checks that the source stays"
              + " unchanged.");
    }
  }

  private void pair(Tasks tasks) throws ToolException, InterruptedException {
    var pairing = new Pairing(source.cluster(), target.cluster(), copy.claim, fence);
    tasks.run(() -> pairing.requireDirection(settings.targetIsCopy()));
    copy.preserve(tasks);
    if (settings.switches()) {
      tasks.repeat(copy.claim::defend);
    }
    tasks.run(() -> {
      inquiry.count();
      pairing.requireCopy(source.serving().getFirst(), target.serving().getFirst());
      pairing.liftTargetFence(settings.accepted().contains(Finding.KNOWN_URLS), out);
      var _ = inquiry.sampleHashes();
    });
    tasks.repeat(source.checkSilentUrls());
    tasks.repeat(target.checkSilentUrls());
  }

  /** Follows until a task fails. */
  private void follow(Tasks tasks) throws ToolException, InterruptedException {
    copy.start(tasks, fence);
    tasks.repeat(() -> {
      copy.upkeep();
      host.sleep(UPKEEP_INTERVAL);
    });
    // The replay begins with a quorum, when the last member may still be starting.
    for (int round = 0; round < FIRST_CHECKS_MAX; round++) {
      Phase.Evidence seen = tasks.call(() -> inquiry.check(phase));
      act(seen, Duration.ZERO);
      if (seen.target().absences().isEmpty()) {
        break;
      }
      tasks.run(() -> host.sleep(Phase.ABSENCE_MAX));
    }
    while (true) {
      tasks.run(() -> host.sleep(settings.verifyInterval()));
      tasks.run(() -> {
        act(inquiry.check(phase), Duration.ZERO);
        if (!inquiry.sampleHashes()) {
          log.info("hashes are not compared while the compact revisions differ");
        }
      });
    }
  }

  private Phase.Evidence switchOver(Tasks tasks) throws ToolException, InterruptedException {
    var _ = tasks.call(() -> pass(() -> inquiry.check(phase)));
    copy.start(tasks, fence);
    try {
      tasks.run(fence::liftAdopted);
      log.info("the switch waits for a small lag, and compares all members");
      tasks.run(copy::catchUp);
      tasks.run(copy.writes::voidInherited);
      tasks.run(() -> copy.leases.copyAll(log));
      return handOver(tasks, tasks.call(() -> pass(inquiry::beforeFence)));
    } catch (ToolException e) {
      if (copy.renewer.shortestTtlSeconds() > 0) {
        out.printf(
            "This command no longer renews the target's leases. To keep the target, follow again"
                + " within %d seconds.%n",
            copy.renewer.shortestTtlSeconds());
      }
      throw e;
    }
  }

  private Phase.Evidence handOver(Tasks tasks, Phase.Evidence prepared)
      throws ToolException, InterruptedException {
    Optional<Phase.Evidence> switched = Optional.empty();
    try {
      long beganNanos = host.nanos();
      fence.raise();
      switched =
          tasks.call(
              () -> {
                Phase.Evidence seen =
                    pass(() -> {
                      handedOver = copy.drain();
                      log.info(
                          "drained",
                          field("revision", copy.position.revision()),
                          field("took-ms", host.since(beganNanos).toMillis()));
                      sourceSeenNanos = host.nanos();
                      fence.requireRaised();
                      return inquiry.underFence(prepared);
                    });
                retries.run(copy.claim::release);
                log.info(
                    "verified",
                    field("revision", seen.proven().revision()),
                    field("blocked-ms", host.since(beganNanos).toMillis()));
                return seen;
              },
              settings.switchTimeout().minus(host.since(beganNanos)));
      return switched.orElseThrow(() ->
          new ToolException(
              "the switch took longer than "
                  + FollowCommand.SWITCH_TIMEOUT
                  + "; check both clusters, or raise the limit"));
    } finally {
      if (switched.isEmpty()) {
        tasks.cancel();
        fence.lift();
      }
    }
  }

  private void awaitStop(Phase.Evidence switched) throws ToolException {
    out.println(
        "Renewing the target's leases until every URL of the source refuses connections. If one"
            + " stays unknown, make sure that its member has stopped, and interrupt this command.");
    try (Tasks tasks = new Tasks(retries)) {
      tasks.repeat(() -> copy.renewer.step(handedOver::contains));
      var _ = tasks.call(() -> pass(() -> watchSource(switched)));
      out.printf(
          "The source has stopped serving, and was last seen at revision %d, %d s ago. It is"
              + " unknown whether its alarm was disarmed or its users were changed in that time."
              + " %s%n",
          switched.proven().revision(),
          Math.ceilDiv(host.since(sourceSeenNanos).toMillis(), 1000),
          renewLastTime());
    } catch (InterruptedException _) {
      out.println(
          "Stopped renewing leases. The switch is complete, but it is unknown whether the source"
              + " has stopped.");
    }
  }

  private Phase.Evidence watchSource(Phase.Evidence switched)
      throws ToolException, InterruptedException {
    long beganNanos = host.nanos();
    Phase.Evidence seen = inquiry.afterSwitch(switched);
    if (!seen.source().serving().isEmpty()) {
      sourceSeenNanos = beganNanos;
    }
    return seen;
  }

  /**
   * A holder may have renewed at the source a moment ago, and counts on a full TTL. Returns the
   * advice.
   */
  private String renewLastTime() throws InterruptedException {
    String wait =
        " A holder may still rely on a lease that has expired there, so wait for its TTL before"
            + " clients take locks.";
    try {
      List<Long> lost = copy.renewer.renew(handedOver);
      return lost.isEmpty()
          ? "Clients must reach the target before their leases expire."
          : "The target no longer has %d of its leases, such as %x.%s"
              .formatted(lost.size(), lost.getFirst(), wait);
    } catch (StepFailure failure) {
      return "It is unknown whether the target still has all leases (%s).%s"
          .formatted(failure.getMessage(), wait);
    }
  }

  /** Gathers evidence until the next phase begins, and returns the evidence that has sufficed. */
  private Phase.Evidence pass(Retries.Step<Phase.Evidence> gather)
      throws ToolException, InterruptedException {
    Phase current = phase;
    Phase.Evidence seen = retries.call(gather);
    long beganNanos = host.nanos();
    act(seen, Duration.ZERO);
    while (phase == current) {
      host.sleep(TICK);
      seen = retries.call(gather);
      act(seen, host.since(beganNanos));
    }
    return seen;
  }

  private void act(Phase.Evidence seen, Duration waited) throws ToolException {
    switch (phase.decide(seen, settings.accepted(), waited)) {
      case Phase.Fail(var message) -> throw new ToolException(message);
      case Phase.Diverge(var revision) -> throw Divergence.foreignWrite(revision);
      case Phase.Stay(var reasons) ->
          report(phase == Phase.FOLLOWING ? "check before the switch" : "waiting", reasons);
      case Phase.Enter(var next, var caveats) -> {
        report("the switch goes on", caveats);
        phase = next;
      }
    }
  }

  private void report(String message, List<String> findings) {
    findings.stream()
        .filter(text -> !reported.contains(text))
        .forEach(text -> log.warn(message, field("finding", text)));
    if (phase == Phase.FOLLOWING && findings.isEmpty()) {
      log.info("members, users and limits are fit for a switch");
    }
    reported = findings;
  }
}
