// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.config;

import static io.cairn.spi.plugin.Option.Type.BOOL;
import static io.cairn.spi.plugin.Option.Type.DURATION;
import static io.cairn.spi.plugin.Option.Type.TEXT;
import static io.cairn.spi.plugin.Option.Type.WORDS;

import io.cairn.distribution.config.ServerConfig.Discovery;
import io.cairn.distribution.config.ServerConfig.RegistrySecurity;
import io.cairn.distribution.config.ServerConfig.RegistryUser;
import io.cairn.spi.tls.TlsProvider;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Defines and resolves the options for discovering the members of a new cluster. */
final class DiscoveryOptions {
  /** Maps each key in the configuration file's discovery section to its option name. */
  static final Map<String, String> KEYS =
      Map.ofEntries(
          Map.entry("token", "discovery-token"),
          Map.entry("client.endpoints", "discovery-endpoints"),
          Map.entry("client.dial-timeout", "discovery-dial-timeout"),
          Map.entry("client.request-timeout", "discovery-request-timeout"),
          Map.entry("client.keepalive-time", "discovery-keepalive-time"),
          Map.entry("client.keepalive-timeout", "discovery-keepalive-timeout"),
          Map.entry("client.secure.cert", "discovery-cert"),
          Map.entry("client.secure.key", "discovery-key"),
          Map.entry("client.secure.cacert", "discovery-cacert"),
          Map.entry("client.secure.insecure-transport", "discovery-insecure-transport"),
          Map.entry("client.secure.insecure-skip-tls-verify", "discovery-insecure-skip-tls-verify"),
          Map.entry("client.auth.username", "discovery-user"),
          Map.entry("client.auth.password", "discovery-password"));

  private final Configuration values;

  DiscoveryOptions(Configuration values) {
    this.values = values;
  }

  static void addTo(OptionSection section) {
    section
        .add(
            "discovery-token",
            TEXT,
            "",
            "Token that identifies the new cluster in the discovery service.")
        .add("discovery-endpoints", WORDS, "", "Endpoints of the discovery service.")
        .add("discovery-srv", TEXT, "", "DNS domain whose SRV records name the members.")
        .add("discovery-srv-name", TEXT, "", "Suffix of the service name in the SRV records.")
        .add("discovery-dial-timeout", DURATION, "2s", "Dial timeout.")
        .add("discovery-request-timeout", DURATION, "5s", "Request timeout.")
        .add(
            "discovery-keepalive-time",
            DURATION,
            "2s",
            "Time between pings to the discovery service.")
        .add(
            "discovery-keepalive-timeout",
            DURATION,
            "6s",
            "Timeout of a ping to the discovery service.")
        .add("discovery-insecure-transport", BOOL, "true", "Connect without TLS.")
        .add(
            "discovery-insecure-skip-tls-verify",
            BOOL,
            "false",
            "Accept any certificate of the discovery service.")
        .add("discovery-cert", TEXT, "", "Client certificate.")
        .add("discovery-key", TEXT, "", "Key of the client certificate.")
        .add("discovery-cacert", TEXT, "", "Trusted CAs.")
        .add("discovery-user", TEXT, "", "User, or user:password.")
        .add("discovery-password", TEXT, "", "Password of the user.")
        .add(
            "discovery-fallback",
            TEXT,
            "exit",
            "Action if discovery fails; only 'exit' is supported.");
  }

  /**
   * Determines how the initial members are discovered.
   *
   * @throws ConfigException if options conflict or are invalid; the message names them
   */
  Discovery resolve() {
    String domain = values.text("discovery-srv");
    String token = values.text("discovery-token");
    List<String> endpoints = values.words("discovery-endpoints");
    if (!values.text("discovery-fallback").equals("exit")) {
      throw ConfigException.invalid(
          "v2 proxy is deprecated, and --discovery-fallback can't be configured as \"proxy\"");
    }
    // Treat --initial-cluster as unset if it is empty, which can happen with templates. Do the same
    // if the configuration file just repeats the default value from etcd's sample file.
    String initial = values.text("initial-cluster");
    boolean isStatic =
        values.isGiven("initial-cluster")
            && !initial.isEmpty()
            && !(values.isFromFile() && initial.equals("default=http://localhost:2380"));
    if ((isStatic ? 1 : 0) + (domain.isEmpty() ? 0 : 1) + (endpoints.isEmpty() ? 0 : 1) > 1) {
      throw ConfigException.invalid(
          "multiple discovery or bootstrap flags are set. Choose one of \"initial-cluster\","
              + " \"discovery-endpoints\" or \"discovery-srv\"");
    }
    if (token.isEmpty() != endpoints.isEmpty()) {
      throw ConfigException.invalid("both --discovery-token and --discovery-endpoints must be set");
    }
    if (endpoints.contains("")) {
      throw ConfigException.invalid("--discovery-endpoints must not contain empty endpoints");
    }
    if (!domain.isEmpty()) {
      String name = values.text("discovery-srv-name");
      return new Discovery.Dns(domain, name.isEmpty() ? "" : "-" + name);
    }
    return token.isEmpty()
        ? new Discovery.None()
        : new Discovery.Registry(
            token,
            endpoints,
            values.nanos("discovery-dial-timeout"),
            values.nanos("discovery-request-timeout"),
            values.nanos("discovery-keepalive-time"),
            values.nanos("discovery-keepalive-timeout"),
            security(),
            user());
  }

  private RegistrySecurity security() {
    Optional<Path> certificate = values.path("discovery-cert");
    Optional<Path> key = values.path("discovery-key");
    if (certificate.isPresent() != key.isPresent()) {
      throw ConfigException.invalid("--discovery-cert and --discovery-key must both be set");
    }
    Optional<Path> authorities = values.path("discovery-cacert");
    return new RegistrySecurity(
        certificate.isPresent()
            || authorities.isPresent()
            || !values.isTrue("discovery-insecure-transport"),
        new TlsProvider.ClientFiles(
            certificate, key, authorities, values.isTrue("discovery-insecure-skip-tls-verify")));
  }

  private Optional<RegistryUser> user() {
    String user = values.text("discovery-user");
    String password = values.text("discovery-password");
    int colon = user.indexOf(':');
    if (user.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        password.isEmpty() && colon >= 0
            ? new RegistryUser(user.substring(0, colon), user.substring(colon + 1))
            : new RegistryUser(user, password));
  }
}
