// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.load;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.AnswerRoom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Simulates scarce memory. A call's attempts to reserve memory for its response fail until the call
 * has waited once.
 */
@OnLane("simulation")
final class ScarceMemory implements AnswerRoom {
  private boolean hasWaited;

  @Override
  public boolean take(long bytes) {
    // Write requests get their memory through this method. It always succeeds, because the model
    // expects a complete response to every write.
    return true;
  }

  @Override
  public boolean takeInLine(long bytes) {
    return hasWaited;
  }

  @Override
  public void giveBack(long bytes) {
    // This class does not track reservations, so there is nothing to release.
  }

  @Override
  public CompletionStage<Void> await(long bytesMin) {
    hasWaited = true;
    return CompletableFuture.completedStage(null);
  }

  @Override
  public CompletionStage<Void> awaitTurn() {
    return CompletableFuture.completedStage(null);
  }
}
