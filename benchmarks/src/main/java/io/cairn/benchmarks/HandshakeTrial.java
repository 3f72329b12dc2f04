// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks;

import io.cairn.benchmarks.Row.Kind;
import io.cairn.benchmarks.load.ProcessUsage;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Measures the processor time that a new server spends on its first connections with mutual TLS.
 * This class needs the program {@code openssl}.
 */
final class HandshakeTrial implements Trial {
  private static final String REQUEST =
      "GET /version HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n\r\n";
  private static final int TIMEOUT_MILLIS = 30_000;

  /** The pause before the measurement, which lets the server finish its startup work. */
  private static final long REST_MILLIS = 2_000;

  @Override
  public List<Row> of(List<Row> rows) {
    return rows.stream().filter(row -> row.kind() == Kind.HANDSHAKES).toList();
  }

  @Override
  public void run(
      Contender contender, List<Row> rows, Settings settings, BiConsumer<Row, Sample> results)
      throws IOException, InterruptedException {
    try (Identity identity = Identity.create(settings.directory())) {
      Contender secured = identity.secure(contender, "--");
      for (Row row : rows) {
        results.accept(row, Sample.plain(cpuMillis(secured, settings, identity, row.size())));
      }
    }
  }

  private static double cpuMillis(
      Contender contender, Settings settings, Identity identity, int connections)
      throws IOException, InterruptedException {
    try (ServerProcess server = ServerProcess.prepare(contender, settings)) {
      server.start();
      Thread.sleep(REST_MILLIS);
      MemberProcess member = server.leader();
      double before = ProcessUsage.cpuSeconds(List.of(member.pid()));
      for (int i = 0; i < connections; i++) {
        connect(member.tlsEndpoint(), identity);
      }
      return 1_000 * (ProcessUsage.cpuSeconds(List.of(member.pid())) - before);
    }
  }

  /** Sends one request. Each connection has its own TLS context, so no session is resumed. */
  private static void connect(InetSocketAddress address, Identity identity) throws IOException {
    var tls =
        (JdkSslContext)
            SslContextBuilder.forClient()
                .sslProvider(SslProvider.JDK)
                .keyManager(identity.certificate(), identity.key())
                .trustManager(identity.certificate())
                .build();
    try (Socket socket = tls.context().getSocketFactory().createSocket()) {
      socket.setSoTimeout(TIMEOUT_MILLIS);
      socket.setTcpNoDelay(true);
      socket.connect(address, TIMEOUT_MILLIS);
      socket.getOutputStream().write(REQUEST.getBytes(StandardCharsets.US_ASCII));
      String response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (!response.startsWith("HTTP/1.1 200")) {
        throw new IOException("a request over TLS failed: " + response);
      }
    }
  }
}
