// SPDX-License-Identifier: Apache-2.0
package io.cairn.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.tls.TlsProvider;
import io.cairn.spi.tls.TlsProvider.Role;
import io.cairn.tls.TlsOptions.Checks;
import io.cairn.tls.TlsOptions.Port;
import io.cairn.virtualtime.VirtualLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** The provider knows whether its peer listener accepts the certificates of clients. */
final class ClientsAsPeersTest {
  private static final CertificateAuthority ROOT = CertificateAuthority.create("ca", 10);
  private static final CertificateAuthority NAMESAKE = CertificateAuthority.create("ca", 10);
  private static final CertificateAuthority MEMBERS = ROOT.createIntermediate("members", 10);
  private static final CertificateAuthority APPS = ROOT.createIntermediate("apps", 10);
  private static final Checks ANY = CertificateFolder.IDENTIFYING;

  /** An empty list of CAs stands for a port that demands no certificate. */
  record Row(
      String name,
      List<CertificateAuthority> ofClients,
      List<CertificateAuthority> ofPeers,
      Checks peerChecks,
      boolean admits) {
    @Override
    public String toString() {
      return name;
    }
  }

  static final List<Row> ROWS =
      List.of(
          new Row("one CA", List.of(ROOT), List.of(ROOT), ANY, true),
          new Row("one intermediate", List.of(APPS), List.of(APPS), ANY, true),
          new Row("CA file alone", List.of(ROOT), List.of(ROOT), Checks.NONE, true),
          new Row("bundles overlap", List.of(NAMESAKE, ROOT), List.of(MEMBERS, ROOT), ANY, true),
          new Row("peers trust the root above", List.of(APPS), List.of(ROOT), ANY, true),
          new Row("peers need no certificate", List.of(ROOT), List.of(), Checks.NONE, true),
          new Row("clients have no certificate", List.of(), List.of(ROOT), ANY, false),
          new Row("members' CA", List.of(ROOT), List.of(MEMBERS), ANY, false),
          new Row("two intermediates", List.of(APPS), List.of(MEMBERS), ANY, false),
          new Row("two CAs with one name", List.of(ROOT), List.of(NAMESAKE), ANY, false),
          new Row(
              "common names",
              List.of(ROOT),
              List.of(ROOT),
              new Checks(true, List.of("m1"), List.of(), true, false),
              false),
          new Row(
              "host names",
              List.of(ROOT),
              List.of(ROOT),
              new Checks(true, List.of(), List.of("m1"), true, false),
              false));

  @TempDir Path folder;
  private final SteppedScheduler scheduler = new SteppedScheduler();

  @ParameterizedTest
  @FieldSource("ROWS")
  void followsFromTheOptions(Row row) throws IOException {
    assertThat(open(row).admitsClientsAsPeers()).isEqualTo(row.admits());
  }

  @Test
  void followsChangedFiles() throws IOException {
    TlsProvider provider = open(ROWS.getFirst());

    new CertificateFolder(folder.resolve("peers")).trust(MEMBERS);
    provider.refresh();

    assertThat(provider.admitsClientsAsPeers()).isFalse();
  }

  private TlsProvider open(Row row) throws IOException {
    Checks clientChecks = row.ofClients().isEmpty() ? Checks.NONE : ANY;
    TlsProvider provider =
        new PemTlsProvider(
            new TlsOptions(
                port("clients", row.ofClients(), clientChecks),
                port("peers", row.ofPeers(), row.peerChecks()),
                Protocols.DEFAULT),
            scheduler,
            VirtualLog.SILENT);
    var _ = provider.open(Role.PEER_LISTENER);
    var _ = provider.open(Role.CLIENT_LISTENER);
    return provider;
  }

  private Port port(String name, List<CertificateAuthority> trusted, Checks checks) {
    Port port =
        new CertificateFolder(folder.resolve(name))
            .write(MEMBERS, trusted.toArray(CertificateAuthority[]::new))
            .port(checks);
    return trusted.isEmpty()
        ? new Port(port.listener(), port.dialer(), Optional.empty(), Optional.empty(), checks)
        : port;
  }
}
