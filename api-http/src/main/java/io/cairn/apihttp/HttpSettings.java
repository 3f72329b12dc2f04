// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp;

import io.cairn.spi.tls.ListenAddress;
import java.util.List;
import java.util.Set;

/**
 * What an operator chooses about HTTP.
 *
 * @param origins the other origins whose pages may use the store (CORS); with {@code *} among them,
 *     all may, unless {@code hosts} is restricted
 * @param hosts the values of the header {@code Host} that are served, or {@code *} among them for
 *     all; a page on another site cannot then reach the store through a name of its own
 * @param gateway whether the JSON gateway below {@code /v3/} is served
 * @param console whether the console is served, which needs the gateway
 * @param addresses addresses for HTTP clients only; if there are any, those of gRPC are for gRPC
 * @param healthAddresses addresses that serve nothing but health checks and metrics, without access
 *     control
 */
public record HttpSettings(
    Set<String> origins,
    Set<String> hosts,
    boolean gateway,
    boolean console,
    List<ListenAddress> addresses,
    List<ListenAddress> healthAddresses) {
  /** As etcd does without options. */
  public static final HttpSettings DEFAULT =
      new HttpSettings(Set.of("*"), Set.of("*"), true, true, List.of(), List.of());

  /** Copies the sets. */
  public HttpSettings {
    origins = Set.copyOf(origins);
    hosts = Set.copyOf(hosts);
    addresses = List.copyOf(addresses);
    healthAddresses = List.copyOf(healthAddresses);
  }
}
