// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc;

import io.cairn.spi.environment.ThreadSafe;
import io.netty.util.concurrent.FutureListener;
import io.netty.util.concurrent.ImmediateEventExecutor;
import io.netty.util.concurrent.Promise;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether the store is available to the transport yet. The transport listens from the
 * beginning of member startup, so that health probes and metrics work during recovery and without a
 * quorum.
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
