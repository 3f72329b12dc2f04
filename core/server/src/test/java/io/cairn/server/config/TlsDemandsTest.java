// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An option that restricts who may connect either does so, or fails the start. */
final class TlsDemandsTest {
  private static final String CLIENTS =
      "--auto-tls --listen-client-urls=https://127.0.0.1:1"
          + " --advertise-client-urls=https://127.0.0.1:1 ";
  private static final String PEERS =
      "--peer-cert-file=a --peer-key-file=b --listen-peer-urls=https://127.0.0.1:2 ";

  @ParameterizedTest
  @CsvSource({
    "--client-cert-auth --trusted-ca-file=ca, --listen-client-urls",
    "--trusted-ca-file=ca, --listen-client-urls",
    "--peer-client-cert-auth --peer-trusted-ca-file=ca, --listen-peer-urls",
    PEERS + "--peer-cert-allowed-cn=a --peer-cert-allowed-hostname=b, not both",
    CLIENTS
        + "--trusted-ca-file=ca --listen-client-http-urls=http://0.0.0.0:3, would need no"
        + " certificate",
    "'"
        + CLIENTS
        + "--trusted-ca-file=ca --listen-client-urls=http://0.0.0.0:3,https://0.0.0.0:3', would"
        + " need no certificate",
    CLIENTS + "--client-cert-auth, needs --trusted-ca-file",
    CLIENTS + "--client-cert-allowed-cn=shop, needs --trusted-ca-file",
    CLIENTS + "--client-crl-file=list, needs --trusted-ca-file",
    "--peer-auto-tls --listen-peer-urls=http://0.0.0.0:2, clear text",
    "--peer-trusted-ca-file=ca --discovery-srv=a.test, clear text",
    "'--peer-cert-file=a --peer-key-file=b"
        + " --initial-cluster=default=http://localhost:2380,b=http://b:1', clear text",
    PEERS + "--peer-client-cert-auth, needs --peer-trusted-ca-file",
    PEERS + "--peer-cert-allowed-hostname=m1, needs --peer-trusted-ca-file"
  })
  void restrictionThatWouldKeepNobodyOutIsRefused(String options, String remedy) {
    assertThatThrownBy(
            () -> Configuration.read(List.of(options.split(" ", -1)), Map.of()).resolve())
        .hasMessageContaining(remedy);
  }

  /** The first is a sole member on loopback, and the second begins to change to TLS. */
  @ParameterizedTest
  @ValueSource(strings = {"http://127.0.0.1:2", "http://0.0.0.0:2,https://0.0.0.0:2"})
  void peerCertificateMayStandBesideAPlainUrl(String urls) {
    List<String> options =
        List.of("--peer-cert-file=a", "--peer-key-file=b", "--listen-peer-urls=" + urls);

    assertThat(Configuration.read(options, Map.of()).resolve().get(ClusterOptions.PEER_ADDRESSES))
        .hasSize(1);
  }

  @Test
  void plainUrlOnLoopbackMayStandBesideClientCertificates() {
    String options =
        CLIENTS + "--trusted-ca-file=ca --listen-client-urls=http://127.0.0.1:3,https://0.0.0.0:4";

    assertThat(
            Configuration.read(List.of(options.split(" ", -1)), Map.of())
                .resolve()
                .get(ClientOptions.ADDRESSES))
        .hasSize(2);
  }
}
