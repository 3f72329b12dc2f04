// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.distribution.EmbeddedServer;
import io.cairn.distribution.StartException;
import io.cairn.tls.CertificateAuthority;
import io.cairn.tls.CertificateAuthority.Purpose;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests pings on a connection without calls. etcd limits their rate only without TLS, and clients
 * such as jetcd rely on that.
 */
final class IdlePingsTest {
  private static final String HOST = "127.0.0.1";

  /** More pings than a server that limits their rate tolerates. */
  private static final int PING_COUNT = 10;

  private static final int SETTINGS = 4;
  private static final int PING = 6;
  private static final int GOAWAY = 7;

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"grpc", "grpc-java"})
  void connectionWithTlsSurvivesRapidPings(String transport) throws Exception {
    Path caFile = directory.resolve("ca.crt");
    Path certificate = directory.resolve("member.crt");
    Path key = directory.resolve("member.key");
    CertificateAuthority ca = CertificateAuthority.create("ca", 2);
    ca.material().write(caFile, directory.resolve("ca.key"));
    ca.issue("member", List.of(HOST), Purpose.MEMBER, 2).write(certificate, key);

    try (EmbeddedServer server =
            start(transport, "https", "--cert-file=" + certificate, "--key-file=" + key);
        Socket socket = connectWithTls(server, caFile)) {
      assertThat(goAwayAfterPings(socket)).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"grpc", "grpc-java"})
  void connectionWithoutTlsIsClosedAfterRapidPings(String transport) throws Exception {
    try (EmbeddedServer server = start(transport, "http");
        Socket socket =
            new Socket(InetAddress.getLoopbackAddress(), server.clientUrl().getPort())) {
      assertThat(goAwayAfterPings(socket)).contains("too_many_pings");
    }
  }

  private EmbeddedServer start(String transport, String scheme, String... more)
      throws StartException {
    String url = scheme + "://" + HOST + ":0";
    List<String> options = new ArrayList<>(List.of(more));
    options.add("--data-dir=" + directory.resolve("data"));
    options.add("--log-outputs=" + directory.resolve("log"));
    options.add("--unsafe-no-fsync");
    options.add("--transport=" + transport);
    options.add("--listen-client-urls=" + url);
    options.add("--advertise-client-urls=" + url);
    return EmbeddedServer.start(options.toArray(String[]::new));
  }

  private static Socket connectWithTls(EmbeddedServer server, Path caFile) throws IOException {
    SslContextBuilder builder = SslContextBuilder.forClient().sslProvider(SslProvider.JDK);
    var tls = (JdkSslContext) builder.trustManager(caFile.toFile()).build();
    int port = server.clientUrl().getPort();
    var socket = (SSLSocket) tls.context().getSocketFactory().createSocket(HOST, port);
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setApplicationProtocols(new String[] {"h2"});
    socket.setSSLParameters(parameters);
    return socket;
  }

  /**
   * Sends each ping as soon as the previous one is acknowledged.
   *
   * @return the debug data of the server's GOAWAY frame; empty if all pings were acknowledged
   */
  private static Optional<String> goAwayAfterPings(Socket socket) throws IOException {
    socket.setSoTimeout(60_000);
    socket.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII));
    send(socket, SETTINGS, 0);
    var in = new DataInputStream(socket.getInputStream());
    for (int i = 0; i < PING_COUNT; i++) {
      send(socket, PING, 8);
      int type;
      do {
        int lengthAndType = in.readInt();
        in.skipNBytes(5); // Skip the flags and the stream ID.
        byte[] payload = in.readNBytes(lengthAndType >>> 8);
        type = lengthAndType & 0xff;
        if (type == GOAWAY) {
          return Optional.of(new String(payload, 8, payload.length - 8, US_ASCII));
        }
      } while (type != PING);
    }
    return Optional.empty();
  }

  /** Sends a frame on stream 0, with a payload of {@code length} zeros. */
  private static void send(Socket socket, int type, int length) throws IOException {
    byte[] frame = ByteBuffer.allocate(9 + length).putInt((length << 8) | type).array();
    socket.getOutputStream().write(frame);
  }
}
