// SPDX-License-Identifier: Apache-2.0
package io.cairn.internal;

import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Lane;
import java.util.Arrays;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The counterpart of {@link Lane#whenDone} for callbacks that must not wait for a lane. */
public final class Callbacks {
  private Callbacks() {}

  /** Runs {@code callback} on the thread that completes {@code stage}, and logs what it throws. */
  public static <T> void whenDone(
      CompletionStage<T> stage, EventLog log, BiConsumer<T, @Nullable Throwable> callback) {
    stage.whenComplete((result, failure) -> {
      try {
        callback.accept(result, failure);
      } catch (RuntimeException | Error e) {
        log.error(
            "a callback has failed; report this as a bug",
            EventLog.field("error", e.toString()),
            EventLog.field("stack", Arrays.toString(e.getStackTrace())));
      }
    });
  }
}
