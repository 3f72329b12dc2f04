// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * Tests clients that half-close the connection after the last request, as {@code printf ... | nc}
 * does.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ClosedSendingSideTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private static final String PLAIN = "plain";

  /**
   * A half-close needs TLS 1.3. Up to TLS 1.2, close_notify closes both sides (RFC 5246, 7.2.1).
   */
  static final List<String> PROTOCOLS = List.of(PLAIN, "TLSv1.3");

  private HttpServer plain;
  private HttpServer encrypted;
  private HttpServer mutual;
  private JdkSslContext trust;

  @BeforeAll
  void start(@TempDir Path folder) throws Exception {
    plain = HttpServer.start(folder.resolve("plain"));
    encrypted =
        HttpServer.start(
            folder.resolve("encrypted"),
            "--listen-client-urls=https://127.0.0.1:0",
            "--advertise-client-urls=https://127.0.0.1:0",
            "--auto-tls");
    Path certificate = folder.resolve("encrypted/data/fixtures/client/cert.pem");
    Path key = certificate.resolveSibling("key.pem");
    mutual =
        HttpServer.start(
            folder.resolve("mutual"),
            "--listen-client-urls=https://127.0.0.1:0",
            "--advertise-client-urls=https://127.0.0.1:0",
            "--cert-file=" + certificate,
            "--key-file=" + key,
            "--trusted-ca-file=" + certificate,
            "--client-cert-auth");
    trust =
        (JdkSslContext)
            SslContextBuilder.forClient()
                .sslProvider(SslProvider.JDK)
                .trustManager(certificate.toFile())
                .keyManager(certificate.toFile(), key.toFile())
                .build();
  }

  @AfterAll
  void stop() {
    plain.close();
    encrypted.close();
    mutual.close();
  }

  private Socket connect(String protocol) throws Exception {
    HttpServer server = protocol.equals(PLAIN) ? plain : encrypted;
    URI url = server.request("/").build().uri();
    if (server == plain) {
      return new Socket(url.getHost(), url.getPort());
    }
    SSLSocket socket =
        (SSLSocket) trust.context().getSocketFactory().createSocket(url.getHost(), url.getPort());
    socket.setEnabledProtocols(new String[] {protocol});
    return socket;
  }

  /** Sends {@code requests}, half-closes the connection, and returns all responses. */
  private String answers(String protocol, String... requests) throws Exception {
    try (Socket socket = connect(protocol);
        InputStream in = socket.getInputStream()) {
      socket.setSoTimeout((int) PATIENCE.toMillis());
      socket.getOutputStream().write(String.join("", requests).getBytes(ISO_8859_1));
      socket.shutdownOutput();
      return new String(in.readAllBytes(), ISO_8859_1);
    }
  }

  private static String get(String path) {
    return "GET " + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n";
  }

  private static String put(String path, int length, String value) {
    return "PUT %s HTTP/1.1\r\nHost: localhost\r\nContent-Length: %d\r\n\r\n%s"
        .formatted(path, length, value);
  }

  @ParameterizedTest
  @FieldSource("PROTOCOLS")
  void allResponsesAreSent(String protocol) throws Exception {
    String value = "x".repeat(1_000_000); // More than a socket takes at once.

    String answers =
        answers(protocol, put("/kv/long", value.length(), value), get("/health"), get("/kv/long"));

    assertThat(answers.split("HTTP/1.1 ", -1))
        .satisfiesExactly(
            before -> assertThat(before).isEmpty(),
            put -> assertThat(put).startsWith("204 "),
            health -> assertThat(health).startsWith("200 ").contains("\"health\":\"true\""),
            get -> assertThat(get).startsWith("200 ").endsWith("\r\n\r\n" + value));
  }

  @ParameterizedTest
  @FieldSource("PROTOCOLS")
  @Tag("slow")
  void responsesThatMustWaitForTheClientAreSent(String protocol) throws Exception {
    String value = "x".repeat(1_000_000);
    assertThat(answers(protocol, put("/kv/wait", value.length(), value)))
        .startsWith("HTTP/1.1 204 ");

    assertThat(answers(protocol, get("/kv/wait").repeat(20)).length())
        .isGreaterThan(20 * value.length());
  }

  @ParameterizedTest
  @FieldSource("PROTOCOLS")
  void incompleteRequestChangesNothing(String protocol) throws Exception {
    assertThat(answers(protocol, put("/kv/cut", 10, "half"))).isEmpty();

    assertThat(answers(protocol, get("/kv/cut"))).startsWith("HTTP/1.1 404 ");
  }

  /** The end of the input arrives while the server verifies the client's certificate. */
  @Test
  void clientWithACertificateIsAnswered() throws Exception {
    URI url = mutual.request("/").build().uri();
    SSLSocketFactory factory = trust.context().getSocketFactory();
    // Giving the client a different port number for each connection prevents session resumption.
    for (int port = 1; port <= 20; port++) {
      try (Socket tcp = new Socket(url.getHost(), url.getPort());
          Socket socket = factory.createSocket(tcp, url.getHost(), port, true)) {
        tcp.setTcpNoDelay(true);
        socket.setSoTimeout((int) PATIENCE.toMillis());
        socket.getOutputStream().write(get("/health").getBytes(ISO_8859_1));
        tcp.shutdownOutput();

        byte[] status = socket.getInputStream().readNBytes(12);

        assertThat(new String(status, ISO_8859_1)).isEqualTo("HTTP/1.1 200");
      }
    }
  }

  /** The client may be gone, and a watch without events would never notice. */
  @ParameterizedTest
  @FieldSource("PROTOCOLS")
  void watchEnds(String protocol) throws Exception {
    assertThat(answers(protocol, get("/kv/quiet?watch"))).doesNotContain("event:");
  }
}
