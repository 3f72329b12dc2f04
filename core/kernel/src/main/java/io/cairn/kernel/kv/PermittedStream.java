// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.kv;

import io.cairn.kernel.request.StoreFutures;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.RangeStream;
import io.cairn.spi.store.Reason;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A range stream that returns results only while the caller still has permission to read them. */
@OnLane("caller")
final class PermittedStream implements RangeStream {
  private final RangeStream parts;
  private final Supplier<@Nullable Reason> rejection;

  /**
   * Creates a stream that checks the permission after each part has been read.
   *
   * @param rejection returns the reason to refuse further reads, or null if the caller may continue
   */
  PermittedStream(RangeStream parts, Supplier<@Nullable Reason> rejection) {
    this.parts = parts;
    this.rejection = rejection;
  }

  @Override
  public CompletionStage<Part> next() {
    return StoreFutures.then(
        parts.next(),
        part -> {
          Reason refusal = rejection.get();
          return refusal == null
              ? CompletableFuture.completedFuture(part)
              : StoreFutures.refused(refusal);
        });
  }

  @Override
  public void close() {
    parts.close();
  }
}
