// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.maintenance;

import io.cairn.kernel.command.Command;
import io.cairn.kernel.request.Proposer;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.store.AnswerRoom;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Records proposals and lets the test complete them. */
final class RecordingProposer implements Proposer {
  final List<Command<?>> commands = new ArrayList<>();
  final List<CompletableFuture<@Nullable Object>> answers = new ArrayList<>();
  boolean answersAtOnce;

  @Override
  @SuppressWarnings("unchecked") // The answer is not used; it is null.
  public <R> CompletableFuture<R> propose(Command<R> command, Identity identity, AnswerRoom room) {
    CompletableFuture<@Nullable Object> resultType = new CompletableFuture<>();
    commands.add(command);
    answers.add(resultType);
    if (answersAtOnce) {
      resultType.complete(null);
    }
    return (CompletableFuture<R>) (CompletableFuture<?>) resultType;
  }

  @Override
  public <R> CompletableFuture<R> proposeChange(ConfigurationChange change, Class<R> resultType) {
    throw new UnsupportedOperationException("this test must not change the members");
  }
}
