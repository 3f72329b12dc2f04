// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.tls.CertificateAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Members that would reject each other's generated certificates do not start. */
final class PeerAutoTlsTest {
  private static final String CLUSTER =
      " --initial-cluster=default=https://127.0.0.1:1,b=https://127.0.0.1:2";

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--peer-client-cert-auth --peer-trusted-ca-file=ca.crt",
        "--peer-trusted-ca-file=ca.crt"
      })
  void demandForCertificatesIsRefusedUnlessTheMemberIsAloneOrHasAClientCertificate(String demand) {
    assertThatThrownBy(() -> resolve(demand + CLUSTER))
        .hasMessageContainingAll("--peer-auto-tls", "--peer-cert-file");
    assertThatThrownBy(() -> resolve(demand + " --discovery-srv=a.test"))
        .hasMessageContaining("--peer-auto-tls");
    assertThatCode(() -> resolve(demand)).doesNotThrowAnyException();
    assertThatCode(
            () -> resolve(demand + CLUSTER + " --peer-client-cert-file=a --peer-client-key-file=b"))
        .doesNotThrowAnyException();
  }

  @Test
  void caFileMustHoldGeneratedCertificates() throws IOException {
    Path own = Files.createDirectories(directory.resolve("fixtures/peer")).resolve("cert.pem");
    Path ca = directory.resolve("ca.crt");
    CertificateAuthority.create("generated", 1).material().write(own, directory.resolve("key"));
    CertificateAuthority.create("ca", 1).material().write(ca, directory.resolve("ca.key"));

    assertThatThrownBy(() -> resolve("--peer-trusted-ca-file=" + ca + CLUSTER))
        .hasMessageContaining("--peer-auto-tls");
    assertThatCode(() -> resolve("--peer-trusted-ca-file=" + own + CLUSTER))
        .doesNotThrowAnyException();
  }

  private void resolve(String options) {
    String line =
        "--peer-auto-tls --listen-peer-urls=https://127.0.0.1:1"
            + " --initial-advertise-peer-urls=https://127.0.0.1:1 --data-dir="
            + directory
            + " "
            + options;
    var _ = Configuration.read(List.of(line.split(" ", -1)), Map.of()).resolve();
  }
}
