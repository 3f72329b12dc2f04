// SPDX-License-Identifier: Apache-2.0
package io.cairn.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.certificates.ChainVerifier;
import io.cairn.certificates.ChainVerifier.Usage;
import io.cairn.certificates.ParsedCertificate;
import io.cairn.certificates.SystemCas;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SystemCasTest {
  @TempDir Path directory;

  private TestChain trustedIn(String file) throws IOException {
    TestChain chain = new TestChain();
    Files.createDirectories(directory.resolve(file).resolveSibling("."));
    TestChain.writeTrusted(List.of(chain), directory.resolve(file));
    return chain;
  }

  private SystemCas cas(String file, String... directories) {
    return new SystemCas(
        Map.of(
            "SSL_CERT_FILE",
            directory.resolve(file).toString(),
            "SSL_CERT_DIR",
            String.join(
                ":", List.of(directories).stream().map(each -> directory + "/" + each).toList())));
  }

  private static List<ParsedCertificate> verify(TestChain chain, SystemCas cas)
      throws CertificateException {
    return ChainVerifier.verify(chain.presented(), cas, Usage.SERVER, Instant.now());
  }

  @Test
  void casOfTheFileAndOfAllDirectoriesAreTrusted() throws Exception {
    List<TestChain> chains =
        List.of(trustedIn("bundle.pem"), trustedIn("a/1234abcd.0"), trustedIn("b/ca.crt"));
    TestChain elsewhere = trustedIn("a/below/ca.crt");
    SystemCas cas = cas("bundle.pem", "a", "missing", "b");

    for (TestChain chain : chains) {
      assertThat(verify(chain, cas)).hasSize(3);
    }
    assertThatThrownBy(() -> verify(elsewhere, cas)).hasMessageContaining("unknown authority");
  }

  @Test
  void malformedEntriesAreSkipped() throws Exception {
    TestChain chain = trustedIn("bundle.pem");
    Path bundle = directory.resolve("bundle.pem");
    Files.writeString(
        bundle,
        "# a comment\n-----BEGIN CERTIFICATE-----\nMIIB\n-----END CERTIFICATE-----\n"
            + Files.readString(bundle));

    assertThat(verify(chain, cas("bundle.pem", "missing"))).hasSize(3);
  }

  @Test
  void filesAreReadWhenTheFirstChainIsVerified() throws Exception {
    SystemCas cas = cas("bundle.pem", "missing");
    assertThat(cas.advertised()).isEmpty();

    assertThat(verify(trustedIn("bundle.pem"), cas)).hasSize(3);
  }

  @Test
  void refusalNamesAFileThatCannotBeRead() {
    assertThatThrownBy(() -> verify(new TestChain(), cas("misspelled.pem", "missing")))
        .hasMessageContaining("unknown authority")
        .hasMessageContaining("misspelled.pem': no such file or directory");
  }
}
