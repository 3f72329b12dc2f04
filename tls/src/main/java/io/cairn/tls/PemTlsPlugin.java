// SPDX-License-Identifier: Apache-2.0
package io.cairn.tls;

import io.cairn.spi.plugin.Option;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.plugin.Protection;
import io.cairn.spi.plugin.Settings;
import io.cairn.spi.plugin.TlsPlugin;
import io.cairn.spi.tls.TlsProvider;
import java.util.ArrayList;
import java.util.List;

/** The plugin that provides TLS from PEM files. Its options include those of etcd. */
public final class PemTlsPlugin implements TlsPlugin {
  private static final String OWN_CALLS =
      "unlike etcd's gateway, this member never connects to itself";

  /** etcd's sample file and Bitnami's image leave options empty, and NixOS writes false so. */
  private static final Protection OPTIONAL = Protection.REPLACEABLE.allowingEmpty();

  @Override
  public PluginDescriptor descriptor() {
    return PluginDescriptor.of(
        "tls",
        PluginDescriptor.Kind.TLS,
        PluginDescriptor.SPI_VERSION,
        "TLS for clients and peers, from PEM files");
  }

  @Override
  public List<Option> options() {
    return List.of(
        Option.text("cert-file", "Certificate that the member presents to clients.")
            .protecting(pairedWith("key-file", "certfile")),
        Option.text("key-file", "Key of --cert-file.")
            .protecting(pairedWith("cert-file", "keyfile")),
        Option.text("key-password-file", "File with the password of an encrypted --key-file."),
        Option.flag("client-cert-auth", "Require client certificates.")
            .protecting(OPTIONAL)
            .sameOnAllMembers(),
        Option.text("trusted-ca-file", "CAs that sign client certificates.")
            .protecting(authorities("")),
        Option.text("client-crl-file", "Revocation list (CRL) for client certificates.")
            .protecting(OPTIONAL),
        Option.text("client-cert-allowed-cn", "Common names allowed in client certificates.")
            .protecting(OPTIONAL)
            .sameOnAllMembers(),
        Option.text("client-cert-allowed-hostname", "Host names allowed in client certificates.")
            .protecting(OPTIONAL),
        Option.flag("auto-tls", "Encrypt client connections with a generated certificate.")
            .protecting(OPTIONAL),
        Option.text("client-cert-file", "Certificate for connections to client URLs.")
            .ignored(OWN_CALLS),
        Option.text("client-key-file", "Key of --client-cert-file.").ignored(OWN_CALLS),
        Option.text("peer-cert-file", "Certificate that the member presents to peers.")
            .protecting(pairedWith("peer-key-file", "peer-certfile")),
        Option.text("peer-key-file", "Key of --peer-cert-file.")
            .protecting(pairedWith("peer-cert-file", "peer-keyfile")),
        Option.text("peer-key-password-file", "File with the password of encrypted peer keys."),
        Option.flag("peer-client-cert-auth", "Require peer certificates.").protecting(OPTIONAL),
        Option.text("peer-client-cert-file", "Certificate for outgoing connections to peers.")
            .protecting(OPTIONAL),
        Option.text("peer-client-key-file", "Key of --peer-client-cert-file.").protecting(OPTIONAL),
        Option.text("peer-trusted-ca-file", "CAs that sign peer certificates.")
            .protecting(authorities("peer-")),
        Option.text("peer-crl-file", "Revocation list (CRL) for peer certificates.")
            .protecting(OPTIONAL),
        Option.text("peer-cert-allowed-cn", "Common names allowed in peer certificates.")
            .protecting(OPTIONAL),
        Option.text("peer-cert-allowed-hostname", "Host names allowed in peer certificates.")
            .protecting(OPTIONAL),
        Option.flag(
            "peer-skip-client-san-verification",
            "Accept peers at addresses that their certificates do not name."),
        Option.flag("peer-auto-tls", "Encrypt peer connections with a generated certificate.")
            .protecting(OPTIONAL),
        Option.number(
            "self-signed-cert-validity", 1, "Years for which generated certificates are valid."),
        Option.of("cipher-suites", Option.Type.WORDS, "", "Permitted cipher suites.")
            .protecting(OPTIONAL),
        Option.of(
                "tls-min-version",
                Option.Type.TEXT,
                "TLS1.2",
                "Minimum TLS version: TLS1.2 or TLS1.3.")
            .protecting(OPTIONAL),
        Option.text("tls-max-version", "Maximum TLS version: TLS1.2 or TLS1.3."));
  }

  /** Clients that share the environment name their own certificate by {@code otherName}. */
  private static Protection pairedWith(String partner, String otherName) {
    return OPTIONAL.onlyWith(partner).alsoCalled(otherName);
  }

  /** A port with a certificate must not lose its demand for certificates by a slip. */
  private static Protection authorities(String side) {
    List<String> names = new ArrayList<>(List.of(side + "client-auth"));
    for (String first : List.of("", "client-", "trusted-", "tls-")) {
      for (String last : List.of("ca", "ca-file", "ca-cert", "ca-cert-file")) {
        names.add(side + first + last);
      }
    }
    return Protection.REPLACEABLE
        .alsoCalled(names.toArray(String[]::new))
        .onlyWith(side + "cert-file", side + "auto-tls")
        .orElse(side + "client-cert-auth");
  }

  @Override
  public void check(Settings settings) {
    new TlsResolver(settings).check();
  }

  @Override
  public TlsProvider create(PluginContext context) {
    return new PemTlsProvider(resolve(context.settings()), context.scheduler(), context.log());
  }

  /** Parses this plugin's settings into {@link TlsOptions}. */
  public static TlsOptions resolve(Settings settings) {
    return new TlsResolver(settings).resolve();
  }
}
