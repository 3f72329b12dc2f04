// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.network.PeerNetwork.Channel;
import io.cairn.spi.store.Bytes;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Released versions use grpc-java, and proxies may too. Connections to and from grpc-java must
 * work.
 */
final class LibraryPeerTest {
  private static final int MESSAGES = 30;

  /** Together, the large messages fill a stream's flow-control window several times. */
  private static final Bytes LARGE = Bytes.of(new byte[500_000]);

  private final Events events = new Events();
  private @Nullable Server server;

  @AfterEach
  void stop() {
    if (server != null) {
      server.shutdownNow();
    }
  }

  /** The server still sends window updates and pings when the member stops. */
  @Test
  void messagesAndTheEndOfTheStreamReachAServerOfTheLibrary() throws Exception {
    try (TestMember one = patient()) {
      one.network.reach(2, List.of(serve(this::accept)));
      events.await("hello from 1");

      for (int i = 1; i <= MESSAGES; i++) {
        one.network.send(2, Channel.CONSENSUS, LARGE);
        events.awaitCount("MESSAGE 500000", i);
      }
    }

    events.await("finished");
  }

  @Test
  void endOfTheStreamReachesAServerOfTheLibrary() throws Exception {
    try (TestMember one = patient()) {
      one.network.reach(2, List.of(serve(this::accept)));
      one.events.awaitPart("connected 2");

      one.network.send(2, Channel.CONSENSUS, Bytes.utf8("last"));
    }

    events.await("finished");
    assertThat(events.count("MESSAGE 4")).isOne();
  }

  @Test
  void refusalByAServerOfTheLibraryIsUnderstood() throws Exception {
    Metadata trailers = new Metadata();
    trailers.put(Metadata.Key.of("cairn-refusal", Metadata.ASCII_STRING_MARSHALLER), "REMOVED");
    String url =
        serve((call, _) -> {
          call.close(Status.FAILED_PRECONDITION.withDescription("100 % pass\u00e9"), trailers);
          return new ServerCall.Listener<>() {};
        });

    try (TestMember one = patient()) {
      one.network.reach(2, List.of(url));

      one.events.await("refused 2 REMOVED");
      one.events.awaitPart("100 % pass\u00e9");
    }
  }

  @Test
  void messagesOfAClientOfTheLibraryArrive() throws Exception {
    try (TestMember one = patient();
        var client = new HostilePeerTest.RawClient(one)) {
      ClientCall<byte[], byte[]> call = client.call(client.greeting(5));

      for (int i = 0; i < MESSAGES; i++) {
        call.sendMessage(encoded(Frame.message(LARGE)));
      }
      call.halfClose();

      client.events.awaitPart("closed OK");
      assertThat(one.events.count("CONSENSUS 5 500000 bytes")).isEqualTo(MESSAGES);
    }
  }

  private String serve(ServerCallHandler<byte[], byte[]> handler) throws IOException {
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            // If callbacks ran on another thread, grpc-java would skip those still queued when the
            // connection closes, even though their frames had arrived.
            .directExecutor()
            .addService(
                ServerServiceDefinition.builder("cairn.Peer")
                    .addMethod(HostilePeerTest.RawClient.METHOD, handler)
                    .build())
            .build()
            .start();
    return "http://127.0.0.1:" + server.getPort();
  }

  private ServerCall.Listener<byte[]> accept(ServerCall<byte[], byte[]> call, Metadata headers) {
    try {
      events.add(
          "hello from "
              + Handshake.parse(Objects.requireNonNull(headers.get(HostilePeerTest.HELLO))).from());
    } catch (MalformedInput e) {
      events.add(e.reason());
    }
    Metadata hello = new Metadata();
    hello.put(
        HostilePeerTest.HELLO,
        new Handshake(TestMember.CLUSTER, 2, 1, 102, 1, List.of(), Bytes.EMPTY).encode());
    call.sendHeaders(hello);
    call.request(Integer.MAX_VALUE);
    return new ServerCall.Listener<>() {
      @Override
      public void onMessage(byte[] batch) {
        try {
          for (Frame frame : FrameBatch.parse(Bytes.of(batch))) {
            events.add(frame.kind() + " " + frame.payload().length());
          }
        } catch (MalformedInput e) {
          events.add(e.reason());
        }
      }

      @Override
      public void onHalfClose() {
        events.add("finished");
      }
    };
  }

  /** Starts a member that neither pings nor times out, however slowly grpc-java starts. */
  private static TestMember patient() throws IOException {
    return new TestMember(
            new PeerIdentity(TestMember.CLUSTER, 1, 101, 1),
            new PeerNetworkOptions(List.of(), null, 1 << 20, 1 << 22, 2000, 600_000, 256))
        .start();
  }

  private static byte[] encoded(Frame frame) {
    ByteBuf batch = Unpooled.buffer();
    FrameBatch.write(List.of(frame), batch);
    return ByteBufUtil.getBytes(batch);
  }
}
