// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.config;

import static io.cairn.distribution.config.Option.Kind.BOOL;
import static io.cairn.distribution.config.Option.Kind.TEXT;
import static io.cairn.distribution.config.Option.Kind.UNSIGNED;
import static io.cairn.distribution.config.Option.Kind.WORDS;
import static io.cairn.distribution.config.OptionSection.WORKS;
import static java.util.Map.entry;

import io.cairn.distribution.config.Option.Support;
import java.util.Map;

/** The options for TLS; {@link TlsResolver} resolves them. */
final class SecurityOptions {
  /** The keys of the client TLS options in their section of the configuration file. */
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

  /** The keys of the peer TLS options in their section of the configuration file. */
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

  private static final Support OWN_CALLS =
      new Support.NoEffect("this member never connects to itself, as etcd's gateway does");

  private SecurityOptions() {}

  /** Whether the option of that name is one of these. */
  static boolean contains(String name) {
    return section().options().stream().anyMatch(option -> option.name().equals(name));
  }

  /** Returns a new section with these options, to which other security options may be added. */
  static OptionSection section() {
    return new OptionSection("Security")
        .add("cert-file", TEXT, "", WORKS, "Certificate shown to clients.")
        .add("key-file", TEXT, "", WORKS, "Key of the certificate for clients.")
        .add(
            "key-password-file",
            TEXT,
            "",
            WORKS,
            "File with the password of an encrypted --key-file.")
        .add("client-cert-auth", BOOL, "false", WORKS, "Require certificates of clients.")
        .add(
            "client-cert-file",
            TEXT,
            "",
            OWN_CALLS,
            "Certificate for connections to clients' URLs.")
        .add("client-key-file", TEXT, "", OWN_CALLS, "Key of --client-cert-file.")
        .add("client-crl-file", TEXT, "", WORKS, "List of revoked client certificates.")
        .add(
            "client-cert-allowed-hostname",
            TEXT,
            "",
            WORKS,
            "Names allowed in clients' certificates.")
        .add(
            "client-cert-allowed-cn",
            TEXT,
            "",
            WORKS,
            "Common names allowed in clients' certificates.")
        .add("trusted-ca-file", TEXT, "", WORKS, "Authorities of clients' certificates.")
        .add(
            "auto-tls",
            BOOL,
            "false",
            WORKS,
            "Encrypt client connections with a generated certificate.")
        .add("peer-cert-file", TEXT, "", WORKS, "Certificate shown to other members.")
        .add("peer-key-file", TEXT, "", WORKS, "Key of the certificate for other members.")
        .add(
            "peer-key-password-file",
            TEXT,
            "",
            WORKS,
            "File with the password of encrypted peer keys.")
        .add(
            "peer-client-cert-auth", BOOL, "false", WORKS, "Require certificates of other members.")
        .add("peer-client-cert-file", TEXT, "", WORKS, "Certificate for connections to members.")
        .add("peer-client-key-file", TEXT, "", WORKS, "Key of --peer-client-cert-file.")
        .add("peer-trusted-ca-file", TEXT, "", WORKS, "Authorities of members' certificates.")
        .add(
            "peer-cert-allowed-cn",
            TEXT,
            "",
            WORKS,
            "Common names allowed in members' certificates.")
        .add(
            "peer-cert-allowed-hostname",
            TEXT,
            "",
            WORKS,
            "Names allowed in members' certificates.")
        .add(
            "peer-skip-client-san-verification",
            BOOL,
            "false",
            WORKS,
            "Accept members at addresses that their certificates do not name.")
        .add(
            "peer-auto-tls",
            BOOL,
            "false",
            WORKS,
            "Encrypt peer connections with a generated certificate.")
        .add("peer-crl-file", TEXT, "", WORKS, "List of revoked certificates of members.")
        .add(
            "self-signed-cert-validity",
            UNSIGNED,
            "1",
            WORKS,
            "Years for which generated certificates are valid.")
        .add("cipher-suites", WORDS, "", WORKS, "Permitted cipher suites.")
        .add("tls-min-version", TEXT, "TLS1.2", WORKS, "Oldest version: TLS1.2 or TLS1.3.")
        .add("tls-max-version", TEXT, "", WORKS, "Newest version: TLS1.2 or TLS1.3.");
  }
}
