// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.cli.command.ToolException;
import io.cairn.spi.environment.EventLog;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** One run of the command: it checks the pair of clusters, follows the source, and switches. */
final class Follower {
  private static final Duration TICK = Duration.ofSeconds(1);
  private static final Duration UPKEEP_INTERVAL = Duration.ofSeconds(3);
  private static final Duration SWITCH_LAG_MAX = Duration.ofSeconds(1);
  private static final Duration SWITCH_LAG_WANTED = Duration.ofMillis(100);
  private static final int SWITCH_LAG_ATTEMPTS = 50;

  record Settings(
      boolean targetIsCopy,
      Duration verifyInterval,
      boolean switches,
      Duration switchTimeout,
      boolean awaitsStop) {}

  private final Side source;
  private final Side target;
  private final Settings settings;
  private final EventLog log;
  private final PrintStream out;
  private final Retries retries;
  private final Claim claim;
  private final Fence fence;
  private final Histories histories;
  private final Users users;
  private final Position position = new Position();
  private final LeaseRenewer renewer;
  private final LeaseCopy leases;

  Follower(Side source, Side target, Settings settings, EventLog log, PrintStream out) {
    this.source = source;
    this.target = target;
    this.settings = settings;
    this.log = log;
    this.out = out;
    retries = new Retries(log);
    claim = new Claim(target);
    fence = new Fence(source, target, retries, out);
    histories = new Histories(source, target, log);
    users = new Users(source, target);
    renewer = new LeaseRenewer(target);
    leases = new LeaseCopy(source, target, claim, position, renewer);
  }

  /** Returns only after a successful switch. */
  void run() throws ToolException, InterruptedException {
    var pairing = new Pairing(source, target, claim, fence);
    retries.run(() -> pairing.requireDirection(settings.targetIsCopy()));
    Set<Long> handedOver;
    try (Tasks tasks = new Tasks(retries)) {
      tasks.repeat(() -> renewer.step(lease -> lease != Claim.LEASE));
      tasks.run(pairing::checkUrls);
      tasks.repeat(() -> {
        Thread.sleep(TICK);
        pairing.checkUrls();
      });
      tasks.run(pairing::requireCopy);
      tasks.run(pairing::liftTargetFence);
      tasks.run(histories::compareIfPossible);
      // A switch that is refused here has not displaced a running follower.
      tasks.run(settings.switches() ? users::requireEqual : this::warnOfUsers);
      tasks.run(claim::take);
      position.advance(tasks.call(target::revision));
      tasks.repeat(new Replay(source, target, claim, leases, position)::step);
      tasks.repeat(new LagReport(source, position, renewer, log)::step);
      while (!settings.switches()) {
        tasks.run(this::upkeep);
      }
      handedOver = switchOver(tasks);
    }
    out.printf(
        """
        Switched at revision %d. The source refuses writes, and the target is equal to it.
          1. Stop every member of the source. Until then it serves stale reads and renews leases.
          2. Then point the clients at the target, or restart the target on the source's addresses.
        To keep a way back, restart the source on private addresses, and follow in the other direction.
        """,
        position.revision());
    if (settings.awaitsStop()) {
      awaitStop(handedOver);
    }
  }

  private void upkeep() throws ToolException, InterruptedException {
    var _ = histories.copyCompaction();
    leases.revokeDropped();
    if (histories.isDue(settings.verifyInterval())) {
      warnOfUsers();
      histories.compareIfPossible();
    }
    Thread.sleep(Collections.min(List.of(UPKEEP_INTERVAL, settings.verifyInterval())));
  }

  private void warnOfUsers() throws InterruptedException {
    users
        .findDifference()
        .ifPresent(difference -> log.warn("--switch will be refused", field("cause", difference)));
  }

  /**
   * Returns the leases that the target has taken over. All slow work but the hashes precedes the
   * fence.
   */
  private Set<Long> switchOver(Tasks tasks) throws ToolException, InterruptedException {
    tasks.run(users::requireEqualPasswords);
    log.info("the switch waits for a small lag", field("at-most-ms", SWITCH_LAG_MAX.toMillis()));
    tasks.run(this::catchUp);
    tasks.run(() -> leases.copyAll(log));
    tasks.run(this::catchUp);
    tasks.run(this::awaitQuietMoment);
    boolean isComplete = false;
    try {
      long beganNanos = System.nanoTime();
      fence.raise();
      Set<Long> handedOver =
          tasks.call(
              () -> drain(beganNanos),
              settings.switchTimeout().minusNanos(System.nanoTime() - beganNanos));
      isComplete = true;
      return handedOver;
    } catch (TimeoutException e) {
      throw new ToolException(
          "the switch took longer than "
              + FollowCommand.SWITCH_TIMEOUT
              + "; check both clusters, or raise the limit",
          e);
    } finally {
      if (!isComplete) {
        tasks.cancel();
        fence.lift();
      }
    }
  }

  private void catchUp() throws ToolException, InterruptedException {
    do {
      var _ = histories.copyCompaction();
      leases.revokeDropped();
    } while (!position.await(source.revision(), SWITCH_LAG_MAX));
  }

  /** The lag lengthens the pause. The wait is limited, because a distant target always lags. */
  private void awaitQuietMoment() throws ToolException, InterruptedException {
    for (int i = 0; i < SWITCH_LAG_ATTEMPTS; i++) {
      if (position.await(source.revision(), SWITCH_LAG_WANTED)) {
        return;
      }
    }
    catchUp();
  }

  private Set<Long> drain(long beganNanos) throws ToolException, InterruptedException {
    long last = source.revision();
    position.await(last);
    leases.revokeDropped();
    Set<Long> handedOver = leases.grantMissing();
    log.info("drained", field("revision", last), field("took-ms", millisSince(beganNanos)));
    users.requireEqual();
    histories.compareIfPossible();
    if (!fence.isRaised() || source.revision() != last) {
      throw new ToolException(
          "the source's alarm was disarmed during the switch; repeat the switch");
    }
    if (target.revision() != last || histories.comparedRevision() != last) {
      throw Divergence.foreignWrite(last + 1);
    }
    claim.release();
    log.info("verified", field("revision", last), field("blocked-ms", millisSince(beganNanos)));
    return handedOver;
  }

  private void awaitStop(Set<Long> handedOver) throws ToolException {
    out.println("Renewing the target's leases until the source has stopped.");
    try (Tasks tasks = new Tasks(retries)) {
      tasks.repeat(() -> renewer.step(handedOver::contains));
      tasks.run(() -> {
        while (isSourceServing()) {
          Thread.sleep(TICK);
        }
      });
      out.println(
          "The source has stopped serving. Clients must reach the target before their leases"
              + " expire.");
    } catch (InterruptedException _) {
      out.println(
          "Stopped renewing leases. The switch is complete, so the source still refuses writes.");
    }
  }

  private boolean isSourceServing() throws ToolException, InterruptedException {
    try {
      if (!fence.isRaised()) {
        throw new ToolException(
            "the source's alarm was disarmed, which abandons the switch; do not move clients to the"
                + " target");
      }
      return true;
    } catch (StepFailure failure) {
      log.info("the source does not respond", field("cause", failure.getMessage()));
      return false;
    }
  }

  private static long millisSince(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
  }
}
