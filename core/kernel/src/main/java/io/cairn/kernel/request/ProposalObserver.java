// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.request;

import java.util.concurrent.CompletableFuture;

/** Receives a notification before each command is proposed. */
@FunctionalInterface
public interface ProposalObserver {
  /**
   * Called when a command is about to be proposed, on the thread that proposes it.
   *
   * @param requestId the id in the command's envelope
   * @param result completes with the command's result
   */
  void proposing(long requestId, CompletableFuture<?> result);
}
