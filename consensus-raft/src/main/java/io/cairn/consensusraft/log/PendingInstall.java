// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.log;

import io.cairn.consensusraft.core.Effects;
import io.cairn.consensusraft.core.Input;
import io.cairn.consensusraft.core.Message;
import io.cairn.consensusraft.core.RaftCore;
import io.cairn.consensusraft.snapshot.ReceivedSnapshot;
import io.cairn.consensusraft.snapshot.SnapshotTransfers;
import io.cairn.spi.environment.OnLane;
import org.jspecify.annotations.Nullable;

/**
 * The snapshot, if any, that has arrived but is not installed yet (C15). First the core accepts or
 * rejects the snapshot, then the log records it, and then the state machine installs it before
 * applying later entries.
 */
@OnLane("raft")
public final class PendingInstall {
  private final RaftCore core;
  private final SnapshotTransfers snapshots;
  private final LogPipeline logPipeline;
  private final CommittedRun.Membership membership;

  /** The snapshot that the core accepts or rejects in the current step. */
  private @Nullable ReceivedSnapshot asked;

  /**
   * The snapshot that is being recorded in the log. The field `token` identifies that log write.
   */
  private @Nullable ReceivedSnapshot recorded;

  private long token;

  public PendingInstall(
      RaftCore core,
      SnapshotTransfers snapshots,
      LogPipeline logPipeline,
      CommittedRun.Membership membership) {
    this.core = core;
    this.snapshots = snapshots;
    this.logPipeline = logPipeline;
    this.membership = membership;
  }

  /** Remembers a received snapshot, and returns the input that offers it to the Raft core. */
  public Input take(ReceivedSnapshot receivedSnapshot) {
    asked = receivedSnapshot;
    return new Input.Receive(
        new Message.InstallSnapshot(
            new Message.Header(
                receivedSnapshot.from(),
                core.self(),
                receivedSnapshot.term(),
                receivedSnapshot.incarnation()),
            receivedSnapshot.point()));
  }

  /**
   * Called when the core has accepted or rejected the snapshot. Returns the snapshot's index if it
   * was accepted, otherwise 0.
   */
  public long decided(Effects effects) {
    ReceivedSnapshot receivedSnapshot = asked;
    if (receivedSnapshot == null) {
      return 0;
    }
    asked = null;
    Effects.Persist persist = effects.persist();
    if (persist == null || persist.snapshot() == null) {
      snapshots.ignored(receivedSnapshot, core.role().commit() >= receivedSnapshot.point().index());
      return 0;
    }
    recorded = receivedSnapshot;
    token = persist.token();
    return receivedSnapshot.point().index();
  }

  /** Called when all log writes up to {@code durableToken} are durable. */
  public void durable(long durableToken) {
    ReceivedSnapshot receivedSnapshot = recorded;
    if (receivedSnapshot != null && token <= durableToken) {
      recorded = null;
      logPipeline.onApply(() -> {
        membership.replace(receivedSnapshot.point().configuration());
        receivedSnapshot.sink().install();
        snapshots.installed(receivedSnapshot);
        return null;
      });
    }
  }
}
