// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.environment.FreePorts;
import io.cairn.http2.HeaderField;
import io.cairn.http2.Http2Stream;
import io.cairn.spi.tls.ListenAddress;
import io.cairn.spi.tls.ListenAddress.Security;
import io.cairn.spi.transport.TransportOptions;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPromise;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests listeners that do not serve gRPC. */
final class HttpListenerTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  private final CompletableFuture<Boolean> keepAlive = new CompletableFuture<>();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private final InetSocketAddress address = new InetSocketAddress(LOOPBACK, FreePorts.next());
  private final GrpcTransport transport =
      Transports.of(Http2Server.BUILT_IN, new TransportFixture().log(), new Frontend());

  private final class Frontend implements HttpFrontend, HttpFrontend.Requests {
    @Override
    public Requests open(Startup startup) {
      return this;
    }

    @Override
    public void http2(Channel connection, Http2Stream stream, List<HeaderField> headers) {
      throw new AssertionError("the clients use HTTP/1.1");
    }

    @Override
    public List<ChannelHandler> http1(Channel connection) {
      return List.of(new Connection());
    }

    @Override
    public Map<ListenAddress, HttpFrontend> addresses() {
      return Map.of(new ListenAddress(address, Security.PLAIN), this);
    }
  }

  private final class Connection extends ChannelDuplexHandler {
    @Override
    public void handlerAdded(ChannelHandlerContext context) {
      keepAlive.complete(context.channel().config().getOption(ChannelOption.SO_KEEPALIVE));
    }

    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) throws Exception {
      closed.complete(null);
      super.close(context, promise);
    }
  }

  @BeforeEach
  void start() throws IOException {
    var _ =
        transport.start(
            new ScriptedStore(),
            List.of(new InetSocketAddress(LOOPBACK, 0)),
            TransportOptions.DEFAULT);
  }

  @AfterEach
  void stop() {
    transport.stop();
  }

  private Socket connect() throws IOException {
    Socket client = new Socket(address.getAddress(), address.getPort());
    client.getOutputStream().write('G');
    return client;
  }

  /** Otherwise a watch that has no events would keep its connection for ever. */
  @Test
  void systemNoticesVanishedClients() throws Exception {
    try (Socket _ = connect()) {
      assertThat(keepAlive.get(60, TimeUnit.SECONDS)).isTrue();
    }
  }

  /** A connection closes when its response has been sent. */
  @Test
  void drainWaitsForConnectionsToClose() throws Exception {
    try (Socket _ = connect()) {
      var _ = keepAlive.get(60, TimeUnit.SECONDS);

      transport.drain(10_000);

      assertThat(closed).isDone();
    }
  }
}
