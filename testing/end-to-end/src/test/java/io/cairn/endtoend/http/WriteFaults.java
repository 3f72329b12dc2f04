// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.http;

import io.cairn.client.CairnClient;
import io.cairn.spi.interceptor.AsyncInterceptor;
import io.cairn.spi.interceptor.InterceptorPlugin;
import io.cairn.spi.interceptor.Request;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.store.PutRequest;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Lets a test disturb the transactions with which an undo writes. */
final class WriteFaults implements InterceptorPlugin, AsyncInterceptor {
  // The test's thread writes this, and the member's workers read it.
  private volatile Consumer<Request> fault = _ -> {};

  private final Request.Kind kind;

  WriteFaults() {
    this(Request.Kind.TXN);
  }

  /** Disturbs requests of another kind. */
  WriteFaults(Request.Kind kind) {
    this.kind = kind;
  }

  void set(Consumer<Request> next) {
    fault = next;
  }

  void clear() {
    set(_ -> {});
  }

  /** Applies the put of a request that then fails, as if its response had been lost. */
  static void applyUnseen(Request request, CairnClient store) {
    for (PutRequest put : request.puts()) {
      if (put.lease() == 0 && store.get(put.key().toByteArray()).isEmpty()) {
        store.put(put.key().toByteArray(), put.value().toByteArray());
      }
    }
  }

  @Override
  public PluginDescriptor descriptor() {
    return PluginDescriptor.of(
        "write-faults",
        PluginDescriptor.Kind.INTERCEPTOR,
        PluginDescriptor.SPI_VERSION,
        "for a test");
  }

  @Override
  public Optional<AsyncInterceptor> create(PluginContext context) {
    return Optional.of(this);
  }

  @Override
  public Duration timeout() {
    return Duration.ofMinutes(1);
  }

  @Override
  public CompletionStage<?> checkAsync(Request request, Executor workers) {
    return request.kind() == kind
        ? CompletableFuture.runAsync(() -> fault.accept(request), workers)
        : CompletableFuture.completedFuture(null);
  }
}
