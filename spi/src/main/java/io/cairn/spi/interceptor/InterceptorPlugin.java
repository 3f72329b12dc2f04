// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.interceptor;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.plugin.Plugin;
import io.cairn.spi.plugin.PluginContext;
import java.util.Optional;

/** A plugin of the kind {@code INTERCEPTOR}. A server runs all of its interceptors. */
@ThreadSafe
public interface InterceptorPlugin extends Plugin {
  /**
   * Creates the interceptor, usually an {@link Interceptor}. Returns an empty value if this
   * plugin's options disable it.
   */
  Optional<? extends AsyncInterceptor> create(PluginContext context);

  /**
   * Whether the interceptor guards data. A member that has run such a policy does not start without
   * it, until the operator releases it. Return false if it only paces or observes requests.
   */
  default boolean isPolicy() {
    return true;
  }
}
