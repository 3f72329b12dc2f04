// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.route;

import io.cairn.spi.store.Bytes;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * An HTTP request to a route.
 *
 * @param subpath the decoded rest of the path after the route's own; empty unless that ends with a
 *     slash. It is not normalized, and may contain {@code ..}
 * @param parameters the decoded parameters of the query
 * @param headers the headers, with names in lower case
 * @param body the whole body
 */
public record RouteRequest(
    String subpath,
    Map<String, List<String>> parameters,
    Map<String, List<String>> headers,
    Bytes body) {
  /** Returns the first value of a query parameter. */
  public Optional<String> parameter(String name) {
    return parameters.getOrDefault(name, List.of()).stream().findFirst();
  }

  /** Returns the first value of a header. The case of {@code name} does not matter. */
  public Optional<String> header(String name) {
    return headers.getOrDefault(name.toLowerCase(Locale.ROOT), List.of()).stream().findFirst();
  }

  /** Returns a description that omits the headers, which may hold a token. */
  @Override
  public String toString() {
    return "RouteRequest[subpath="
        + subpath
        + ", parameters="
        + parameters
        + ", body="
        + body
        + "]";
  }
}
