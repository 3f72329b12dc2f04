// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.requests;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.WatchStream;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Acts before or after the calls of a {@link HookedStore}. No method may block. */
@ThreadSafe
public interface StoreHook {
  /** Returns the outcome of {@code next}, which makes the call, or refuses the call. */
  <R> CompletionStage<R> around(Caller caller, StoreCall call, Supplier<CompletionStage<R>> next);

  /**
   * Returns the stream that the caller gets in place of {@code stream}.
   *
   * @param wake the callback with which {@code stream} was opened
   */
  WatchStream watch(Caller caller, WatchStream stream, Runnable wake);
}
