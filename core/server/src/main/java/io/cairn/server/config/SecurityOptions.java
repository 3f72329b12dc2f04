// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import static java.util.Map.entry;

import java.util.Map;
import java.util.Set;

/**
 * Describes where the TLS options appear in etcd's configuration file. The options themselves are
 * declared by a TLS plugin.
 */
final class SecurityOptions {
  /** Maps each key in the configuration file's client TLS section to its option name. */
  static final Map<String, String> CLIENT_KEYS =
      Map.ofEntries(
          entry("cert-file", "cert-file"),
          entry("key-file", "key-file"),
          entry("key-password-file", "key-password-file"),
          entry("client-cert-file", "client-cert-file"),
          entry("client-key-file", "client-key-file"),
          entry("client-cert-auth", "client-cert-auth"),
          entry("trusted-ca-file", "trusted-ca-file"),
          entry("crl-file", "client-crl-file"),
          entry("auto-tls", "auto-tls"),
          entry("allowed-cn", "client-cert-allowed-cn"),
          entry("allowed-hostname", "client-cert-allowed-hostname"));

  /** Maps each key in the configuration file's peer TLS section to its option name. */
  static final Map<String, String> PEER_KEYS =
      Map.ofEntries(
          entry("cert-file", "peer-cert-file"),
          entry("key-file", "peer-key-file"),
          entry("key-password-file", "peer-key-password-file"),
          entry("client-cert-file", "peer-client-cert-file"),
          entry("client-key-file", "peer-client-key-file"),
          entry("client-cert-auth", "peer-client-cert-auth"),
          entry("trusted-ca-file", "peer-trusted-ca-file"),
          entry("crl-file", "peer-crl-file"),
          entry("auto-tls", "peer-auto-tls"),
          entry("allowed-cn", "peer-cert-allowed-cn"),
          entry("allowed-hostname", "peer-cert-allowed-hostname"),
          entry("skip-client-san-verification", "peer-skip-client-san-verification"));

  private static final Set<String> TOP_LEVEL =
      Set.of("self-signed-cert-validity", "cipher-suites", "tls-min-version", "tls-max-version");

  /** Options that etcd supported before version 3.4. */
  private static final Set<String> RETIRED = Set.of("ca-file", "peer-ca-file");

  private SecurityOptions() {}

  /**
   * Returns the option that a further key of a security section sets, or an empty string. Some
   * guides put the names of flags or the retired {@code ca-file} there.
   *
   * @param section the section's own keys
   */
  static String synonym(String key, Map<String, String> section) {
    String flag = RETIRED.contains(key) ? key.replace("ca-file", "trusted-ca-file") : key;
    String name = section.getOrDefault(flag, flag);
    boolean isOfTls =
        CLIENT_KEYS.containsValue(name)
            || PEER_KEYS.containsValue(name)
            || TOP_LEVEL.contains(name);
    return isOfTls && (section.equals(CLIENT_KEYS) || section.equals(PEER_KEYS)) ? name : "";
  }
}
