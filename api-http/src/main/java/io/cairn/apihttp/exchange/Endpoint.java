// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.exchange;

import io.netty.handler.codec.http.HttpRequest;

/** Serves the requests for a path. */
@FunctionalInterface
public interface Endpoint {
  /**
   * Begins to serve {@code request} through {@code response}, on the connection's event loop.
   *
   * @return the receiver of the body
   */
  Exchange begin(HttpRequest request, HttpResponder response);
}
