// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.request;

import io.cairn.internal.LateResultListener;
import io.cairn.kernel.command.Command;
import io.cairn.kernel.command.CommandCodec;
import io.cairn.kernel.metrics.RequestMetrics;
import io.cairn.kernel.options.KernelOptions;
import io.cairn.kernel.state.StatePublisher;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.DropReason;
import io.cairn.spi.consensus.Proposal;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.store.AnswerRoom;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Reason;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** Proposes commands to a consensus engine. */
@ThreadSafe
public final class ConsensusProposer implements Proposer {
  /** etcd's limit on the number of committed entries that are not yet applied. */
  private static final long APPLY_LAG_MAX = 5000;

  /**
   * A command larger than this is replaced with a copy that is decoded from its payload. Unlike the
   * original, the copy shares the payload's memory, so the bytes are held only once.
   */
  private static final int LARGE_BYTES = 8 << 10;

  private final Consensus consensus;
  private final StatePublisher statePublisher;
  private final MemberStatus memberStatus;
  private final TimeoutClassifier timeoutClassifier;
  private final RequestMetrics metrics;
  private final ProposalObserver observer;
  private final int maxRequestBytes;
  private final AtomicLong requestIds;

  /** Creates a proposer for the member that {@code options} describes. */
  public ConsensusProposer(
      KernelOptions options,
      Consensus consensus,
      StatePublisher statePublisher,
      MemberStatus memberStatus,
      TimeoutClassifier timeoutClassifier,
      TimeSource time,
      RequestMetrics metrics,
      ProposalObserver observer) {
    this.memberStatus = memberStatus;
    this.observer = observer;
    this.consensus = consensus;
    this.statePublisher = statePublisher;
    this.timeoutClassifier = timeoutClassifier;
    this.metrics = metrics;
    this.maxRequestBytes = options.maxRequestBytes();
    this.requestIds = new AtomicLong(firstRequestId(options.memberId(), time.wallMillis()));
  }

  /**
   * The first request id, in etcd's format: 16 bits of the member id, 40 bits of the start time,
   * and an 8-bit counter.
   */
  static long firstRequestId(long memberId, long startMillis) {
    return memberId << 48 | (startMillis & 0xff_ffff_ffffL) << 8;
  }

  @Override
  public <R> CompletableFuture<R> propose(Command<R> command, Identity identity, AnswerRoom room) {
    return submit(command, identity, room, Caller.LOCAL);
  }

  @Override
  public <R> CompletableFuture<R> propose(
      Command<R> command, Identity identity, AnswerRoom room, Caller caller) {
    Reason refusal = memberStatus.availability().refusalOfRequest(caller);
    if (refusal != null) {
      return StoreFutures.refused(refusal);
    }
    CompletableFuture<R> result = submit(command, identity, room, caller);
    memberStatus.waiting().add(WaitingRequests.Kind.WRITE, caller, result);
    return result;
  }

  private <R> CompletableFuture<R> submit(
      Command<R> command, Identity identity, AnswerRoom room, Caller caller) {
    if (consensus.status().committedIndex()
        > statePublisher.state().appliedIndex() + APPLY_LAG_MAX) {
      return StoreFutures.refused(new Reason.TooManyRequests());
    }
    // The attributes grow with each feature. A small limit must not prevent a member's start.
    int bytesMax =
        command instanceof Command.MemberAttributes ? Integer.MAX_VALUE : maxRequestBytes;
    long requestId = requestIds.incrementAndGet();
    Bytes payload = CommandCodec.encode(requestId, identity, command, bytesMax);
    if (payload == null) {
      return StoreFutures.refused(new Reason.RequestTooLarge());
    }
    PendingCommand<R> pending =
        new PendingCommand<>(
            payload.length() > LARGE_BYTES ? decoded(payload) : command,
            identity,
            room,
            caller,
            memberStatus,
            payload,
            timeoutClassifier,
            metrics);
    observer.proposing(requestId, pending);
    if (caller.call() instanceof LateResultListener) {
      memberStatus.unsettledWrites().track(requestId, pending);
    }
    return send(pending, consensus::propose);
  }

  /** The only way to consensus. An engine asks a proposal again only after it has waited there. */
  private static <R> CompletableFuture<R> send(
      PendingResult<R> pending, Consumer<Proposal> engine) {
    if (pending.isRecalled()) {
      pending.dropped(DropReason.NO_LEADER);
    } else {
      engine.accept(pending);
    }
    return pending;
  }

  /**
   * Decodes a copy of the command from its encoded payload. The copy holds no reference to the
   * client's original message, so that message can be freed.
   */
  @SuppressWarnings("unchecked") // All forms of a command have the same type of result.
  private static <R> Command<R> decoded(Bytes payload) {
    return (Command<R>) CommandCodec.decode(payload).command();
  }

  @Override
  public <R> CompletableFuture<R> proposeChange(ConfigurationChange change, Class<R> resultType) {
    return proposeChange(change, resultType, Caller.LOCAL);
  }

  @Override
  public <R> CompletableFuture<R> proposeChange(
      ConfigurationChange change, Class<R> resultType, Caller caller) {
    return send(
        new PendingResult<>(Bytes.EMPTY, caller.call(), timeoutClassifier),
        proposal -> consensus.proposeChange(change, proposal));
  }
}
