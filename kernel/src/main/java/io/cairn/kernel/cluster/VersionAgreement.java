// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.kernel.command.Command;
import io.cairn.kernel.request.MemberStatus;
import io.cairn.kernel.request.Proposer;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.ApiVersion;
import io.cairn.spi.store.HeaderResult;
import org.jspecify.annotations.Nullable;

/**
 * Maintains the cluster-wide versions while this member is the leader. This task sets the cluster's
 * API version if there is none yet. It also raises the feature level once all members have
 * announced support for the next level.
 */
@ThreadSafe
public final class VersionAgreement {
  private static final long RETRY_NANOS = 500_000_000;

  private final MemberRegistry members;
  private final int unaskedLevel;
  private final MemberStatus memberStatus;
  private final Proposer proposer;
  private final Scheduler scheduler;
  private final Lane lane;
  private final EventLog log;

  // This state is accessed only on this task's lane.
  private boolean proposing;
  private boolean stopped;

  /**
   * Creates a task that checks the versions on {@code lane} after each change of the leader or of
   * the members.
   *
   * @param unaskedLevel the highest feature level that may be enabled automatically
   */
  public VersionAgreement(
      MemberRegistry members,
      int unaskedLevel,
      MemberStatus memberStatus,
      Proposer proposer,
      Scheduler scheduler,
      Lane lane,
      EventLog log) {
    this.members = members;
    this.unaskedLevel = unaskedLevel;
    this.memberStatus = memberStatus;
    this.proposer = proposer;
    this.scheduler = scheduler;
    this.lane = lane;
    this.log = log;
  }

  /** Starts checking the versions whenever the leader or the membership changes. */
  public void start() {
    memberStatus.listen(leadership -> lane.execute(this::check));
    members.listen((before, after) -> lane.execute(this::check));
    lane.execute(this::check);
  }

  /** Stops checking the versions. */
  public void stop() {
    lane.execute(() -> stopped = true);
  }

  private void check() {
    if (stopped || proposing || !memberStatus.leadership().self()) {
      return;
    }
    Membership now = members.membership();
    int level = Math.min(unaskedLevel, now.commonLevel());
    if (!now.clusterVersion().equals(ApiVersion.CLUSTER)) {
      log.info(
          "setting up initial cluster version using v3 API",
          field("cluster-version", ApiVersion.CLUSTER));
      propose(
          new Command.ClusterVersion(ApiVersion.CLUSTER),
          "set initial cluster version",
          field("cluster-version", ApiVersion.CLUSTER));
    } else if (level > now.level()) {
      propose(
          new Command.RaiseLevel(level), "raised the feature level", field("feature-level", level));
    }
  }

  private void propose(Command<HeaderResult> command, String done, EventLog.Field field) {
    proposing = true;
    var _ =
        proposer
            .propose(command)
            .whenComplete((applied, failure) -> lane.execute(() -> ended(failure, done, field)));
  }

  private void ended(@Nullable Throwable failure, String done, EventLog.Field field) {
    proposing = false;
    if (failure == null) {
      log.info(done, field);
      check();
    } else {
      var _ = scheduler.after(RETRY_NANOS, lane, this::check);
    }
  }
}
