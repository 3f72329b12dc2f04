// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.internal.ApiVersion;
import io.cairn.kernel.command.Command;
import io.cairn.kernel.request.MemberStatus;
import io.cairn.kernel.request.Proposer;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import org.jspecify.annotations.Nullable;

/** Sets the cluster's API version while this member is the leader. */
@ThreadSafe
public final class VersionAgreement {
  private static final long RETRY_NANOS = 500_000_000;

  private final MemberRegistry members;
  private final MemberStatus memberStatus;
  private final Proposer proposer;
  private final Scheduler scheduler;
  private final Lane lane;
  private final EventLog log;

  // This state is accessed only on this task's lane.
  private boolean proposing;
  private boolean stopped;

  /**
   * Creates a task that checks the version on {@code lane} after each change of the leader or of
   * the members.
   */
  public VersionAgreement(
      MemberRegistry members,
      MemberStatus memberStatus,
      Proposer proposer,
      Scheduler scheduler,
      Lane lane,
      EventLog log) {
    this.members = members;
    this.memberStatus = memberStatus;
    this.proposer = proposer;
    this.scheduler = scheduler;
    this.lane = lane;
    this.log = log;
  }

  /** Starts checking the version whenever the leader or the membership changes. */
  public void start() {
    memberStatus.listen(leadership -> lane.execute(this::check));
    members.listen((before, after) -> lane.execute(this::check));
    lane.execute(this::check);
  }

  /** Stops checking the version. */
  public void stop() {
    lane.execute(() -> stopped = true);
  }

  private void check() {
    if (stopped || proposing || !memberStatus.leadership().self()) {
      return;
    }
    if (!members.membership().clusterVersion().equals(ApiVersion.CLUSTER)) {
      log.info(
          "setting up initial cluster version using v3 API",
          field("cluster-version", ApiVersion.CLUSTER));
      proposing = true;
      var _ =
          proposer
              .propose(new Command.ClusterVersion(ApiVersion.CLUSTER))
              .whenComplete((_, failure) -> lane.execute(() -> ended(failure)));
    }
  }

  private void ended(@Nullable Throwable failure) {
    proposing = false;
    if (failure == null) {
      log.info("set initial cluster version", field("cluster-version", ApiVersion.CLUSTER));
      check();
    } else {
      var _ = scheduler.after(RETRY_NANOS, lane, this::check);
    }
  }
}
