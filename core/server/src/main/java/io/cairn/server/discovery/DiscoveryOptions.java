// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.discovery;

import io.cairn.server.discovery.Discovery.RegistrySecurity;
import io.cairn.server.discovery.Discovery.RegistryUser;
import io.cairn.server.option.Flag;
import io.cairn.server.option.OptionSection;
import io.cairn.spi.plugin.Protection;
import io.cairn.spi.plugin.Settings;
import io.cairn.spi.tls.TlsProvider;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The options for discovering the members of a new cluster. */
public final class DiscoveryOptions {
  public static final OptionSection SECTION = new OptionSection("Discovery");

  private static final Flag<String> SRV =
      SECTION.text("discovery-srv", "", "DNS domain whose SRV records name the members.");
  private static final Flag<String> SRV_NAME =
      SECTION.text("discovery-srv-name", "", "Suffix of the service name in the SRV records.");
  private static final Flag<String> TOKEN =
      SECTION.text("discovery-token", "", "Name of the new cluster in the discovery service.");
  private static final Flag<List<String>> ENDPOINTS =
      SECTION.words("discovery-endpoints", "", "Endpoints of the discovery service.");
  private static final Flag<Long> DIAL_TIMEOUT =
      SECTION.nanos("discovery-dial-timeout", "2s", "Dial timeout.");
  private static final Flag<Long> REQUEST_TIMEOUT =
      SECTION.nanos("discovery-request-timeout", "5s", "Request timeout.");
  private static final Flag<Long> PING_INTERVAL =
      SECTION.nanos("discovery-keepalive-time", "2s", "Time between pings.");
  private static final Flag<Long> PING_TIMEOUT =
      SECTION.nanos("discovery-keepalive-timeout", "6s", "Timeout of a ping.");
  private static final Flag<Boolean> PLAIN =
      SECTION.protecting(
          Protection.REPLACEABLE.allowingEmpty(),
          SECTION.bool("discovery-insecure-transport", true, "Connect without TLS."));
  private static final Flag<Boolean> SKIP_VERIFY =
      SECTION.bool("discovery-insecure-skip-tls-verify", false, "Accept any certificate.");
  private static final Flag<Optional<Path>> CERT =
      SECTION.path("discovery-cert", "Client certificate.");
  private static final Flag<Optional<Path>> KEY =
      SECTION.path("discovery-key", "Key of the client certificate.");
  private static final Flag<Optional<Path>> CA =
      SECTION.protecting(
          Protection.REPLACEABLE.allowingEmpty(), SECTION.path("discovery-cacert", "Trusted CAs."));
  private static final Flag<String> USER =
      SECTION.secret("discovery-user", "User, or user:password.");
  private static final Flag<String> PASSWORD =
      SECTION.secret("discovery-password", "Password of the user.");
  private static final Flag<String> FALLBACK =
      SECTION.text("discovery-fallback", "exit", "Action if discovery fails; only 'exit'.");

  /** Maps each key in the configuration file's discovery section to its option name. */
  public static final Map<String, String> KEYS =
      Map.ofEntries(
          Map.entry("token", TOKEN.name()),
          Map.entry("client.endpoints", ENDPOINTS.name()),
          Map.entry("client.dial-timeout", DIAL_TIMEOUT.name()),
          Map.entry("client.request-timeout", REQUEST_TIMEOUT.name()),
          Map.entry("client.keepalive-time", PING_INTERVAL.name()),
          Map.entry("client.keepalive-timeout", PING_TIMEOUT.name()),
          Map.entry("client.secure.cert", CERT.name()),
          Map.entry("client.secure.key", KEY.name()),
          Map.entry("client.secure.cacert", CA.name()),
          Map.entry("client.secure.insecure-transport", PLAIN.name()),
          Map.entry("client.secure.insecure-skip-tls-verify", SKIP_VERIFY.name()),
          Map.entry("client.auth.username", USER.name()),
          Map.entry("client.auth.password", PASSWORD.name()));

  private DiscoveryOptions() {}

  /**
   * Determines how the initial members are discovered.
   *
   * @param isStatic whether other options list the members
   * @throws IllegalArgumentException if options conflict or are invalid; the message names them
   */
  public static Discovery resolve(Settings values, boolean isStatic) {
    String domain = SRV.of(values);
    String token = TOKEN.of(values);
    List<String> endpoints = ENDPOINTS.of(values);
    if (!FALLBACK.of(values).equals("exit")) {
      throw new IllegalArgumentException(
          "v2 proxy is deprecated, and --discovery-fallback can't be configured as \"proxy\"");
    }
    if ((isStatic ? 1 : 0) + (domain.isEmpty() ? 0 : 1) + (endpoints.isEmpty() ? 0 : 1) > 1) {
      throw new IllegalArgumentException(
          "multiple discovery or bootstrap flags are set. Choose one of \"initial-cluster\","
              + " \"discovery-endpoints\" or \"discovery-srv\"");
    }
    if (token.isEmpty() != endpoints.isEmpty()) {
      throw new IllegalArgumentException(
          "both --discovery-token and --discovery-endpoints must be set");
    }
    if (endpoints.contains("")) {
      throw new IllegalArgumentException("--discovery-endpoints must not contain empty endpoints");
    }
    if (!domain.isEmpty()) {
      String name = SRV_NAME.of(values);
      return new Discovery.Dns(domain, name.isEmpty() ? "" : "-" + name);
    }
    return token.isEmpty()
        ? new Discovery.None()
        : new Discovery.Registry(
            token,
            endpoints,
            DIAL_TIMEOUT.of(values),
            REQUEST_TIMEOUT.of(values),
            PING_INTERVAL.of(values),
            PING_TIMEOUT.of(values),
            security(values),
            user(values));
  }

  private static RegistrySecurity security(Settings values) {
    Optional<Path> certificate = CERT.of(values);
    Optional<Path> key = KEY.of(values);
    if (certificate.isPresent() != key.isPresent()) {
      throw new IllegalArgumentException("--discovery-cert and --discovery-key must both be set");
    }
    Optional<Path> authorities = CA.of(values);
    return new RegistrySecurity(
        certificate.isPresent() || authorities.isPresent() || !PLAIN.of(values),
        new TlsProvider.ClientFiles(certificate, key, authorities, SKIP_VERIFY.of(values)));
  }

  private static Optional<RegistryUser> user(Settings values) {
    String user = USER.of(values);
    String password = PASSWORD.of(values);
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
