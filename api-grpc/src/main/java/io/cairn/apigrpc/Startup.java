// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc;

import io.cairn.spi.environment.ThreadSafe;
import io.netty.util.concurrent.FutureListener;
import io.netty.util.concurrent.ImmediateEventExecutor;
import io.netty.util.concurrent.Promise;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether the transport has its store yet. A transport listens as soon as the member begins
 * to start, so that probes and metrics respond during recovery and without a majority.
 */
@ThreadSafe
public final class Startup {
  private final Promise<GatewayServices> services = ImmediateEventExecutor.INSTANCE.newPromise();

  Startup() {}

  /** The services; null while the member is starting. */
  public @Nullable GatewayServices services() {
    return services.getNow();
  }

  /**
   * Runs {@code action} on any thread once the services are available. The action must not block.
   *
   * @return an action that cancels the wait
   */
  public Runnable whenReady(Runnable action) {
    FutureListener<GatewayServices> listener = _ -> action.run();
    var _ = services.addListener(listener);
    return () -> {
      var _ = services.removeListener(listener);
    };
  }

  void complete(GatewayServices ready) {
    var _ = services.setSuccess(ready);
  }
}
