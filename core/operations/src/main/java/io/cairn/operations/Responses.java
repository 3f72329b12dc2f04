// SPDX-License-Identifier: Apache-2.0
package io.cairn.operations;

import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Waits for the responses of a running member. */
public final class Responses {
  /**
   * The client limits single requests, but not the parts of a stream. A large backup takes minutes
   * to begin.
   */
  private static final long MINUTES_MAX = 10;

  private Responses() {}

  public static <T> T await(CompletionStage<T> response) throws ToolException {
    try {
      return response.toCompletableFuture().get(MINUTES_MAX, TimeUnit.MINUTES);
    } catch (ExecutionException e) {
      throw new ToolException(Objects.requireNonNullElse(e.getCause(), e).getMessage(), e);
    } catch (TimeoutException e) {
      throw new ToolException("the member has sent nothing for " + MINUTES_MAX + " minutes", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ToolException("the command was interrupted", e);
    }
  }
}
