// SPDX-License-Identifier: Apache-2.0
package io.cairn.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.conformancetests.tls.EnginePair;
import io.cairn.spi.tls.TlsProvider;
import io.cairn.tls.TlsOptions.Port;
import io.cairn.virtualtime.VirtualLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Connections to services outside the cluster. */
final class ClientContextsTest {
  private final TestChain server = new TestChain();
  private final TlsProvider provider =
      new PemTlsProvider(
          new TlsOptions(Port.NONE, Port.NONE, Protocols.DEFAULT),
          new SteppedScheduler(),
          VirtualLog.SILENT);

  @TempDir Path directory;

  private String connect(SSLContext context, String host) throws SSLException {
    SSLEngine engine = context.createSSLEngine(host, 1);
    engine.setUseClientMode(true);
    return new EnginePair(engine, server.engine(false)).exchange("hello");
  }

  private SSLContext fromFile(boolean skipsVerification) throws IOException {
    Path caFile = TestChain.writeTrusted(List.of(server), directory.resolve("ca.crt"));
    return ClientContexts.read(Optional.empty(), Optional.of(caFile), skipsVerification);
  }

  @Test
  void hostNameIsVerified() throws IOException {
    server.leaf.names("DNS:etcd_1");

    for (SSLContext context :
        List.of(fromFile(false), provider.clientContext(List.of(server.root.certificate())))) {
      assertThat(connect(context, "etcd_1")).isEqualTo("hello");
      assertThatThrownBy(() -> connect(context, "etcd_2"))
          .hasStackTraceContaining("certificate is valid for etcd_1, not etcd_2; reissue it");
    }
  }

  @Test
  void expiredCaIsRefusedUnlessVerificationIsSkipped() throws IOException {
    server.root.validDays(-2, -1);

    for (SSLContext context :
        List.of(fromFile(false), provider.clientContext(List.of(server.root.certificate())))) {
      assertThatThrownBy(() -> connect(context, "localhost")).hasStackTraceContaining("expired");
    }
    assertThat(connect(fromFile(true), "localhost")).isEqualTo("hello");
  }

  @Test
  void providerWithoutRulesOfItsOwnTrustsOnlyTheGivenCas() throws IOException {
    SSLContext right = TlsProvider.NONE.clientContext(List.of(server.root.certificate()));
    SSLContext wrong = TlsProvider.NONE.clientContext(List.of(new TestChain().root.certificate()));

    assertThat(connect(right, "localhost")).isEqualTo("hello");
    assertThatThrownBy(() -> connect(wrong, "localhost")).isInstanceOf(SSLException.class);
  }
}
