// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.operations.ToolException;
import io.cairn.spi.environment.EventLog;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Keeps the target a copy of the source: its revisions, leases and compactions. */
final class Copy {
  private static final Duration LAG_MAX = Duration.ofSeconds(1);
  private static final Duration LAG_WANTED = Duration.ofMillis(100);
  private static final int LAG_ATTEMPTS = 50;

  final Claim claim;
  final Position position;
  final Compactions compactions;
  final LateWrites writes;
  final LeaseRenewer renewer;
  final LeaseCopy leases;

  private final Host host;
  private final Side source;
  private final Side target;
  private final EventLog log;
  private @Nullable Replay replay;

  Copy(Host host, Side source, Side target, boolean switches, EventLog log) {
    this.host = host;
    this.source = source;
    this.target = target;
    this.log = log;
    claim = new Claim(host, target, switches);
    position = new Position(host);
    compactions = new Compactions(source, target, log);
    writes = new LateWrites(host, target, claim, compactions);
    renewer = new LeaseRenewer(host, target);
    leases = new LeaseCopy(host, source, target, claim, position, renewer);
  }

  /** Renews the target's leases while no client uses it. This needs no claim. */
  void preserve(Tasks tasks) throws ToolException, InterruptedException {
    tasks.repeat(() -> renewer.step(_ -> true));
    tasks.repeat(tasks.call(() -> new ForeignWrites(host, source, target, position))::step);
  }

  /** Displaces another run, and begins the replay. */
  void start(Tasks tasks, Fence fence) throws ToolException, InterruptedException {
    tasks.run(() -> {
      fence.requireNoOther();
      claim.take();
    });
    position.advance(tasks.call(target::revision));
    replay = new Replay(host, source, target, writes, leases, position, log);
    tasks.repeat(replay::step);
    tasks.repeat(new LagReport(host, source, position, renewer, log)::step);
  }

  /** Repeats the changes that have no events. */
  void upkeep() throws ToolException, InterruptedException {
    var _ = compactions.copy();
    leases.revokeDropped();
  }

  void catchUp() throws ToolException, InterruptedException {
    do {
      upkeep();
    } while (!position.await(source.revision(), LAG_MAX));
  }

  /** The lag lengthens the pause. The wait is limited, because a distant target always lags. */
  void awaitQuietMoment() throws ToolException, InterruptedException {
    for (int i = 0; i < LAG_ATTEMPTS; i++) {
      if (position.await(source.revision(), LAG_WANTED)) {
        return;
      }
    }
    catchUp();
  }

  /** Copies the rest of a fenced source, and returns its leases. */
  Set<Long> drain() throws ToolException, InterruptedException {
    position.await(source.revision());
    leases.revokeDropped();
    return leases.grantMissing();
  }

  /** Removes the marks that later runs do not need. The tasks must have exited. */
  void leave(boolean hasSwitched) {
    if (replay != null) {
      replay.close();
    }
    try {
      if (hasSwitched) {
        target.revoke(target.marks());
      } else if (!target.alarms().contains(Fence.quarantining(target))) {
        claim.leave(writes.isSettled());
      }
    } catch (StepFailure | InterruptedException e) {
      log.warn(
          "some of this command's leases stay on the target; they have no keys",
          field("cause", String.valueOf(e.getMessage())));
    }
  }
}
