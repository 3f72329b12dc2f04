// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp;

import io.cairn.spi.tls.ListenAddress;
import java.util.List;
import java.util.Set;

/**
 * The operator's settings for HTTP.
 *
 * @param origins the origins from which web pages may send cross-origin requests (CORS); {@code *}
 *     allows all origins, unless {@code hosts} is restricted
 * @param hosts the values of the {@code Host} header that are accepted besides addresses and the
 *     members' own names, or {@code *} for all hosts
 * @param advertisedUrls the client URLs that this member advertises
 * @param gateway whether the JSON gateway below {@code /v3/} is served
 * @param console whether the console is served; the console requires the gateway
 * @param addresses addresses for HTTP clients only; if there are any, the gRPC addresses serve only
 *     gRPC
 * @param healthAddresses addresses that serve nothing but health checks and metrics, without access
 *     control
 */
public record HttpSettings(
    Set<String> origins,
    Set<String> hosts,
    List<String> advertisedUrls,
    boolean gateway,
    boolean console,
    List<ListenAddress> addresses,
    List<ListenAddress> healthAddresses) {
  /** The defaults. */
  public static final HttpSettings DEFAULT =
      new HttpSettings(Set.of(), Set.of(), List.of(), true, true, List.of(), List.of());

  /** Copies the collections. */
  public HttpSettings {
    origins = Set.copyOf(origins);
    hosts = Set.copyOf(hosts);
    advertisedUrls = List.copyOf(advertisedUrls);
    addresses = List.copyOf(addresses);
    healthAddresses = List.copyOf(healthAddresses);
  }
}
