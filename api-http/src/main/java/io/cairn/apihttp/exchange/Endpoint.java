// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.exchange;

import io.netty.handler.codec.http.HttpRequest;

/** Serves the requests for a path. */
@FunctionalInterface
public interface Endpoint {
  /**
   * Starts serving {@code request}, and writes the result to {@code response}. This method runs on
   * the connection's event loop.
   *
   * @return the exchange that receives the request body
   */
  Exchange begin(HttpRequest request, HttpResponder response);
}
