// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.endtoend.Eventually;
import io.cairn.environment.FreePorts;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a member serves while it waits for a majority. */
final class StartingMemberTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0";

  /** The HEADERS frame of {@code GET /livez}. */
  private static final String LIVEZ = "\0\0\12\1\5\0\0\0\1\u0082\u0086\4\6/livez";

  @TempDir Path folder;

  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private final List<CompletableFuture<HttpServer>> members = new ArrayList<>();
  private final int port = FreePorts.next();
  private final int metricsPort = FreePorts.next();
  private final List<String> peerUrls = List.of(url(FreePorts.next()), url(FreePorts.next()));

  private static String url(int port) {
    return "http://127.0.0.1:" + port;
  }

  private void startNextMember(String... more) {
    int number = members.size();
    List<String> options = new ArrayList<>(List.of(more));
    options.add("--name=m" + number);
    options.add("--log-outputs=" + folder.resolve("log" + number));
    options.add("--listen-peer-urls=" + peerUrls.get(number));
    options.add("--initial-advertise-peer-urls=" + peerUrls.get(number));
    options.add("--initial-cluster=m0=%s,m1=%s".formatted(peerUrls.get(0), peerUrls.get(1)));
    options.add("--backend=sqlite");
    CompletableFuture<HttpServer> member = new CompletableFuture<>();
    members.add(member);
    Runnable start =
        () -> {
          try {
            member.complete(
                HttpServer.start(folder.resolve("m" + number), options.toArray(String[]::new)));
          } catch (Exception e) {
            member.completeExceptionally(e);
          }
        };
    Thread.ofPlatform().daemon().start(start);
  }

  @AfterEach
  void stop() throws Exception {
    client.shutdownNow();
    if (members.size() == 1) {
      startNextMember(); // A start returns only with a majority.
    }
    CompletableFuture.allOf(members.toArray(CompletableFuture[]::new))
        .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    members.forEach(member -> member.join().close());
  }

  private HttpResponse<String> get(int port, String path) throws Exception {
    return client.send(
        HttpRequest.newBuilder(URI.create(url(port) + path)).timeout(TIMEOUT).build(),
        BodyHandlers.ofString());
  }

  private Socket send(String bytes) throws IOException {
    Socket socket = new Socket(LOOPBACK, port);
    socket.setSoTimeout((int) TIMEOUT.toMillis());
    socket.getOutputStream().write(bytes.getBytes(ISO_8859_1));
    return socket;
  }

  private static String firstData(Socket http2) throws IOException {
    DataInputStream in = new DataInputStream(http2.getInputStream());
    while (true) {
      int lengthAndType = in.readInt();
      in.skipNBytes(5);
      byte[] payload = in.readNBytes(lengthAndType >>> 8);
      if ((byte) lengthAndType == 0) {
        return new String(payload, ISO_8859_1);
      }
    }
  }

  @Test
  void probesAreAnsweredAndOtherClientsWaitUntilItIsReady() throws Exception {
    startNextMember(
        "--listen-client-urls=" + url(port), "--listen-metrics-urls=" + url(metricsPort));
    Eventually.holds("a listener", TIMEOUT, () -> get(metricsPort, "/livez").statusCode() == 200);

    try (Socket grpc = send(PREFACE);
        Socket put = send("PUT /kv/early HTTP/1.0\r\nContent-Length: 5\r\n\r\nvalue");
        Socket probe = send(PREFACE + LIVEZ)) {
      for (int each : List.of(port, metricsPort)) {
        assertThat(get(each, "/livez").statusCode()).isEqualTo(200);
        assertThat(get(each, "/health?serializable=true").statusCode()).isEqualTo(200);
        assertThat(get(each, "/readyz").statusCode()).isEqualTo(503);
        assertThat(get(each, "/health").body()).contains("RAFT NO LEADER");
        assertThat(get(each, "/metrics").body()).containsOnlyOnce("\netcd_server_has_leader 0\n");
      }
      assertThat(firstData(probe)).isEqualTo("ok\n");
      assertThat(grpc.getInputStream().available()).isZero();
      assertThat(put.getInputStream().available()).isZero();

      startNextMember();

      assertThat(grpc.getInputStream().readNBytes(4)[3]).as("SETTINGS").isEqualTo((byte) 4);
      assertThat(new String(put.getInputStream().readAllBytes(), ISO_8859_1)).contains(" 204 ");
    }
    assertThat(get(port, "/kv/early").body()).isEqualTo("value");
    assertThat(get(metricsPort, "/readyz").statusCode()).isEqualTo(200);
    assertThat(Files.readString(folder.resolve("log0")))
        .doesNotContain("cannot collect the metrics", "Health check error", "/health error");
  }
}
