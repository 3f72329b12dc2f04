// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.discovery;

import io.cairn.spi.tls.TlsProvider;
import java.util.List;
import java.util.Optional;

/** Where the initial members of a new cluster are found. */
public sealed interface Discovery {
  /** The configuration lists the initial members. */
  record None() implements Discovery {}

  /**
   * The initial members are looked up in a domain's SRV records.
   *
   * @param suffix the suffix of etcd's service names, with its hyphen; may be empty
   */
  record Dns(String domain, String suffix) implements Discovery {}

  /**
   * Another cluster serves as a registry, in which each member registers itself under a token.
   *
   * @param dialNanos the connect timeout
   * @param requestNanos the request timeout
   * @param pingNanos the keep-alive interval
   * @param silenceNanos the keep-alive timeout
   * @param security how the connection is secured
   * @param user the credentials, if the other cluster has users
   */
  record Registry(
      String token,
      List<String> endpoints,
      long dialNanos,
      long requestNanos,
      long pingNanos,
      long silenceNanos,
      RegistrySecurity security,
      Optional<RegistryUser> user)
      implements Discovery {}

  /**
   * How the connection to a discovery registry is secured.
   *
   * @param always whether endpoints without a scheme use TLS
   * @param files the client certificate and the trusted CAs
   */
  record RegistrySecurity(boolean always, TlsProvider.ClientFiles files) {}

  /** The credentials with which this member logs in to a discovery registry. */
  record RegistryUser(String name, String password) {}
}
