// SPDX-License-Identifier: Apache-2.0
package io.cairn.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.Test;

final class ProtocolsTest {
  @Test
  void invalidSettingsAreRefusedWithEtcdsText() {
    refused("unexpected TLS version (must be one of: TLS1.2, TLS1.3)", "1", "");
    refused("min version (TLS1.3) is greater than max version (TLS1.2)", "TLS1.3", "TLS1.2");
    refused(
        "cipher suites cannot be configured when only TLS1.3 is enabled",
        "TLS1.3",
        "",
        "TLS_RSA_WITH_AES_128_CBC_SHA");
    refused(
        "unexpected TLS cipher suite in --cipher-suites; use the names of the IANA registry",
        "TLS1.2",
        "",
        "X");
  }

  private static void refused(String message, String min, String max, String... suites) {
    assertThatThrownBy(() -> Protocols.of(min, max, List.of(suites)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage(message);
  }

  /** Otherwise the server would start, and refuse every client. */
  @Test
  void suitesThatTheRuntimeHasDisabledAreRefused() throws Exception {
    SSLContext context = SSLContext.getDefault();

    assertThatThrownBy(() ->
            Protocols.of("TLS1.2", "TLS1.2", List.of("TLS_RSA_WITH_RC4_128_SHA")).check(context))
        .isInstanceOf(IOException.class)
        .hasMessageContainingAll("disabled", "--cipher-suites=TLS_RSA_WITH_RC4_128_SHA")
        .hasMessageContaining("TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256");
    Protocols.of("TLS1.2", "", List.of("TLS_RSA_WITH_RC4_128_SHA")).check(context);
    Protocols.of("TLS1.2", "TLS1.2", List.of("TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"))
        .check(context);
  }

  @Test
  void chosenSuitesRestrictTls12Only() throws Exception {
    SSLEngine engine = SSLContext.getDefault().createSSLEngine();

    Protocols.of("TLS1.2", "", List.of("TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305")).apply(engine);

    assertThat(engine.getEnabledProtocols()).containsExactlyInAnyOrder("TLSv1.3", "TLSv1.2");
    assertThat(engine.getEnabledCipherSuites())
        .contains("TLS_AES_128_GCM_SHA256", "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256")
        .doesNotContain("TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256");
  }
}
