// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.request;

import io.cairn.kernel.command.Command;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.AnswerRoom;
import io.cairn.spi.store.Caller;
import java.util.concurrent.CompletableFuture;

/**
 * Proposes commands to the log. The methods never block. Their futures complete on the apply lane
 * or on a consensus lane.
 */
@ThreadSafe
public interface Proposer {
  /**
   * Proposes {@code command}. Refuses if too many entries are unapplied or the command is too
   * large.
   *
   * @param room the memory allowance for stored values in the response. If the allowance is too
   *     small, the command is still executed, and the caller gets {@link
   *     io.cairn.spi.store.Reason.AnswerTooLarge}
   * @return completes with the outcome of applying the command on this member, or fails with {@link
   *     io.cairn.spi.store.StoreException}
   */
  <R> CompletableFuture<R> propose(Command<R> command, Identity identity, AnswerRoom room);

  /**
   * Proposes a client's command. The command is refused if the proposal queue is almost full and
   * {@code caller} already uses a lot of memory, or if the caller should use another member.
   */
  default <R> CompletableFuture<R> propose(
      Command<R> command, Identity identity, AnswerRoom room, Caller caller) {
    return propose(command, identity, room);
  }

  /**
   * Proposes a command on behalf of {@code caller}. No memory limit applies to the response, so use
   * this method only for commands with small responses.
   */
  default <R> CompletableFuture<R> propose(Command<R> command, Identity identity, Caller caller) {
    return propose(command, identity, AnswerRoom.UNBOUNDED, caller);
  }

  /**
   * Proposes a command on behalf of this member. No memory limit applies to the response, so use
   * this method only for commands with small responses.
   */
  default <R> CompletableFuture<R> propose(Command<R> command, Identity identity) {
    return propose(command, identity, AnswerRoom.UNBOUNDED);
  }

  /**
   * Proposes a command without a user: an internal command, or any command while authentication is
   * disabled.
   */
  default <R> CompletableFuture<R> propose(Command<R> command) {
    return propose(command, Identity.ANONYMOUS);
  }

  /** Proposes a membership change; the result comes from the member registry. */
  <R> CompletableFuture<R> proposeChange(ConfigurationChange change, Class<R> resultType);

  /** Proposes a membership change on behalf of {@code caller}. */
  default <R> CompletableFuture<R> proposeChange(
      ConfigurationChange change, Class<R> resultType, Caller caller) {
    return proposeChange(change, resultType);
  }
}
