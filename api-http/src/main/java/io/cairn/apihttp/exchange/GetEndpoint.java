// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.exchange;

import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import java.util.function.Consumer;

/**
 * An endpoint that accepts only {@code GET}.
 *
 * @param respond writes the response, now or later
 */
public record GetEndpoint(Consumer<HttpResponder> respond) implements Endpoint {
  /** Restricts {@code endpoint} to {@code GET}. The endpoint must ignore the request body. */
  public static Endpoint only(Endpoint endpoint) {
    return (request, response) ->
        new GetEndpoint(_ -> endpoint.begin(request, response)).begin(request, response);
  }

  @Override
  public Exchange begin(HttpRequest request, HttpResponder response) {
    if (request.method().equals(HttpMethod.GET)) {
      respond.accept(response);
    } else {
      response.refuseMethod("GET");
    }
    return Exchange.IGNORES_BODY;
  }
}
