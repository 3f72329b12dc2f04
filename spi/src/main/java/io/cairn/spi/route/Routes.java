// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.route;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.plugin.Extension;
import java.time.Duration;
import java.util.List;

/**
 * The routes of one plugin. The server reads each property once, and starts and stops this object
 * like any other {@link Extension}.
 */
@ThreadSafe
@FunctionalInterface
public interface Routes extends Extension {
  /** Returns routes that need no start or stop. */
  static Routes of(Route... routes) {
    List<Route> all = List.of(routes);
    return () -> all;
  }

  /** The routes (R1). */
  List<Route> list();

  /**
   * How long a request may take, including its wait for a worker. Its handler is then interrupted
   * (R6).
   */
  default Duration timeout() {
    return Duration.ofSeconds(30);
  }
}
