// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.internal.ApiVersion;
import io.cairn.internal.TaskGroup;
import io.cairn.kernel.command.Command;
import io.cairn.kernel.request.MemberStatus;
import io.cairn.kernel.request.Proposer;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.OnLane;
import org.jspecify.annotations.Nullable;

/** Sets the cluster's API version while this member is the leader. */
@OnLane("background")
public final class VersionAgreement {
  private static final long RETRY_NANOS = 500_000_000;

  private final MemberRegistry members;
  private final MemberStatus memberStatus;
  private final Proposer proposer;
  private final TaskGroup tasks;
  private final EventLog log;

  private boolean proposing;

  public VersionAgreement(
      MemberRegistry members,
      MemberStatus memberStatus,
      Proposer proposer,
      TaskGroup tasks,
      EventLog log) {
    this.members = members;
    this.memberStatus = memberStatus;
    this.proposer = proposer;
    this.tasks = tasks;
    this.log = log;
  }

  /** Starts checking the version whenever the leader or the membership changes. */
  @OnLane("any")
  public void start() {
    memberStatus.listen(leadership -> tasks.execute(this::check));
    members.listen((before, after) -> tasks.execute(this::check));
    tasks.execute(this::check);
  }

  private void check() {
    if (proposing || !memberStatus.leadership().self()) {
      return;
    }
    if (!members.membership().clusterVersion().equals(ApiVersion.CLUSTER)) {
      log.info(
          "setting up initial cluster version using v3 API",
          field("cluster-version", ApiVersion.CLUSTER));
      proposing = true;
      tasks.whenDone(
          proposer.propose(new Command.ClusterVersion(ApiVersion.CLUSTER)),
          (_, failure) -> ended(failure));
    }
  }

  private void ended(@Nullable Throwable failure) {
    proposing = false;
    if (failure == null) {
      log.info("set initial cluster version", field("cluster-version", ApiVersion.CLUSTER));
      check();
    } else {
      tasks.after(RETRY_NANOS, this::check);
    }
  }
}
