// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.route;

import io.cairn.spi.route.RouteRequest;
import io.cairn.spi.route.Routes;
import java.util.Map;

/** Provides the routes to test. */
@FunctionalInterface
public interface RouteFixture {
  /**
   * The routes of a plugin, and valid requests for them.
   *
   * @param routes the routes, started if they need that. The kit stops them
   * @param examples a valid request for each route, by the route's name. For a gRPC method, only
   *     the body is used
   */
  record Subject(Routes routes, Map<String, RouteRequest> examples) {}

  /** Creates the routes under test. The kit calls this method once for each test. */
  Subject open();
}
