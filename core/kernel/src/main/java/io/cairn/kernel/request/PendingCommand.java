// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.request;

import io.cairn.kernel.command.Command;
import io.cairn.kernel.metrics.OperationKind;
import io.cairn.kernel.metrics.RequestMetrics;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.store.AnswerRoom;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Reason;
import org.jspecify.annotations.Nullable;

/**
 * A command in flight. The proposing member applies the command directly from this object, so it
 * need not decode the log entry.
 */
public final class PendingCommand<R> extends PendingResult<R> {
  private final Command<R> command;
  private final Identity identity;
  private final AnswerRoom room;
  private final boolean requiresLeader;
  private final MemberStatus memberStatus;
  private final RequestMetrics metrics;
  private final long begunNanos;

  PendingCommand(
      Command<R> command,
      Identity identity,
      AnswerRoom room,
      Caller caller,
      MemberStatus memberStatus,
      Bytes payload,
      @Nullable TimeoutClassifier timeoutClassifier,
      RequestMetrics metrics) {
    super(payload, caller.call(), timeoutClassifier);
    this.command = command;
    this.identity = identity;
    this.room = room;
    this.requiresLeader = caller.requireLeader();
    this.memberStatus = memberStatus;
    this.metrics = metrics;
    this.begunNanos = metrics.begun();
  }

  @Override
  public boolean isFromBusyClient() {
    return call.memory().isHeavy();
  }

  @Override
  public boolean isHeld() {
    return !memberStatus.availability().isServing();
  }

  /**
   * Counts the proposal as a success, as etcd does, even if the state machine refused the command.
   * Operators' alerts rely on this meaning of the metric.
   */
  @Override
  void applied() {
    ended(true);
  }

  /** Cairn's client requires a leader, and repeats a write only after that error. */
  @Override
  Reason reasonWithoutLeader() {
    return requiresLeader && !call.triesOtherMembers()
        ? new Reason.NoLeader()
        : super.reasonWithoutLeader();
  }

  @Override
  void failed() {
    metrics.proposalFailed();
    ended(false);
  }

  private void ended(boolean success) {
    metrics.ended(OperationKind.of(command), begunNanos, success);
  }

  /** The command to execute. */
  public Command<R> command() {
    return command;
  }

  /** The user on whose behalf the command is executed. */
  public Identity identity() {
    return identity;
  }

  /** Returns the memory allowance for the stored values that the response will contain. */
  public AnswerRoom room() {
    return room;
  }
}
