// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.surface;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.cairn.apiprotos.etcdserverpb.KVGrpc;
import io.cairn.apiprotos.etcdserverpb.PutRequest;
import io.cairn.apiprotos.etcdserverpb.RangeRequest;
import io.cairn.distribution.EmbeddedServer;
import io.cairn.distribution.StartException;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a server that listens on Unix domain sockets. */
final class UnixSocketTest {
  @TempDir Path folder;

  private EmbeddedServer start(Path socket) throws StartException {
    return EmbeddedServer.start(
        "--data-dir=" + folder.resolve("data"),
        "--backend=memory",
        "--log-level=error",
        "--listen-client-urls=unix://" + socket,
        "--advertise-client-urls=unix://" + socket,
        "--listen-metrics-urls=unix://" + folder.resolve("metrics"),
        "--listen-peer-urls=unix://" + folder.resolve("peer"));
  }

  private static String get(Path socket, String path) throws IOException {
    try (SocketChannel client = SocketChannel.open(StandardProtocolFamily.UNIX)) {
      client.connect(UnixDomainSocketAddress.of(socket));
      String request = "GET " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";
      client.write(ByteBuffer.wrap(request.getBytes(US_ASCII)));
      return new String(Channels.newInputStream(client).readAllBytes(), US_ASCII);
    }
  }

  @Test
  void grpcAndHttpAreServedOnFiles() throws Exception {
    Path socket = folder.resolve("client");

    try (EmbeddedServer server = start(socket)) {
      assertThat(server.clientUrl()).hasToString("unix://" + socket);
      assertThat(get(socket, "/livez")).startsWith("HTTP/1.1 200 OK").endsWith("ok\n");
      assertThat(get(folder.resolve("metrics"), "/metrics")).contains("etcd_server_has_leader 1\n");
      assertThat(get(folder.resolve("peer"), "/members")).contains("\"name\":\"default\"");
      putAndGet(socket);
    }

    assertThat(socket).doesNotExist();
  }

  private static void putAndGet(Path socket) throws InterruptedException {
    var loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(UnixDomainSocketAddress.of(socket))
            .eventLoopGroup(loops)
            .channelType(NioDomainSocketChannel.class, UnixDomainSocketAddress.class)
            .usePlaintext()
            .build();
    try {
      KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(channel);
      ByteString key = ByteString.copyFromUtf8("k");
      var _ = kv.put(PutRequest.newBuilder().setKey(key).setValue(key).build());
      assertThat(kv.range(RangeRequest.newBuilder().setKey(key).build()).getCount()).isEqualTo(1);
    } finally {
      channel.shutdownNow().awaitTermination(60, TimeUnit.SECONDS);
      loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
    }
  }

  @Test
  void fileOfACrashedServerIsReplacedAndThatOfARunningOneIsNot() throws Exception {
    Path socket = folder.resolve("client");
    try (ServerSocketChannel other = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      other.bind(UnixDomainSocketAddress.of(socket));

      assertThatThrownBy(() -> start(socket))
          .isInstanceOf(StartException.class)
          .hasMessageContaining("listen unix " + socket + ": bind: address already in use");
    }
    assertThat(Files.exists(socket)).isTrue(); // The JDK leaves it behind, as a crash does.

    try (EmbeddedServer _ = start(socket)) {
      assertThat(get(socket, "/livez")).startsWith("HTTP/1.1 200 OK");
    }
  }

  @Test
  void fileThatIsNoSocketStays() throws Exception {
    Path file = Files.writeString(folder.resolve("client"), "precious");

    assertThatThrownBy(() -> start(file)).hasMessageContaining("is not a socket");

    assertThat(file).hasContent("precious");
  }
}
