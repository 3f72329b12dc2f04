// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.environment.FreePorts;
import io.cairn.networkgrpc.HostilePeerTest.RawClient;
import io.cairn.spi.store.Bytes;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Both ends of a call back check the other's cluster and data directory. */
final class StrangeCallBackTest {
  private static final Metadata.Key<String> CALL_BACK =
      Metadata.Key.of("cairn-call-back", Metadata.ASCII_STRING_MARSHALLER);
  private static final long DIRECTORY = 102;

  /** Each claims to be member 2. */
  enum Other {
    GENUINE(TestMember.CLUSTER, DIRECTORY),
    OF_ANOTHER_CLUSTER(0xbad, DIRECTORY),
    ON_ANOTHER_DIRECTORY(TestMember.CLUSTER, 0xbad);

    private final long cluster;
    private final long directory;

    Other(long cluster, long directory) {
      this.cluster = cluster;
      this.directory = directory;
    }

    Metadata hello() {
      Metadata headers = new Metadata();
      headers.put(
          HostilePeerTest.HELLO,
          new Handshake(cluster, 2, 1, directory, 1, List.of(), Bytes.EMPTY).encode());
      headers.put(HostilePeerTest.KEY, TestMember.KEY);
      return headers;
    }
  }

  @ParameterizedTest
  @EnumSource
  void memberThatHasAskedTakesOnlyTheGenuineCall(Other caller) throws Exception {
    try (TestMember member = start();
        RawClient genuine = new RawClient(member);
        RawClient calling = new RawClient(member)) {
      member.network.reach(2, List.of("http://127.0.0.1:" + FreePorts.next()));
      genuine.call(Other.GENUINE.hello());
      genuine.events.await("asked");
      Metadata callBack = caller.hello();
      callBack.put(CALL_BACK, "made");

      calling.call(callBack);

      calling.events.awaitPart(caller == Other.GENUINE ? "greeted" : "closed FAILED_PRECONDITION");
    }
  }

  /** Another process may have taken the address between the request and the call. */
  @ParameterizedTest
  @EnumSource
  void memberThatCallsBackListensOnlyToTheGenuinePeer(Other callee) throws Exception {
    try (TestMember member = start()) {
      Server server = serve(callee, member.events);
      try {
        member.network.reach(2, List.of("http://127.0.0.1:" + server.getPort()));

        member.events.awaitPart(callee == Other.GENUINE ? "CONSENSUS 2 hello" : "call back closed");

        assertThat(member.events.count("CONSENSUS 2 hello"))
            .isEqualTo(callee == Other.GENUINE ? 1 : 0);
      } finally {
        server.shutdownNow();
      }
    }
  }

  /** Starts a member that neither pings nor times out, and knows the directory of member 2. */
  private static TestMember start() throws IOException {
    TestMember member =
        new TestMember(
            new PeerIdentity(TestMember.CLUSTER, 1, 101, 1),
            new PeerNetworkOptions(List.of(), null, 1 << 20, 1 << 22, 2000, 600_000, 256));
    member.network.admit(
        (_, directory, _, _) -> directory == DIRECTORY ? null : "another directory");
    return member.start();
  }

  /** Asks for a call back as the genuine member, and takes that call as {@code callee}. */
  private static Server serve(Other callee, Events events) throws IOException {
    var service =
        ServerServiceDefinition.builder("cairn.Peer")
            .addMethod(
                RawClient.METHOD,
                (call, headers) -> {
                  boolean isCallBack = "made".equals(headers.get(CALL_BACK));
                  call.sendHeaders((isCallBack ? callee : Other.GENUINE).hello());
                  ByteBuf batch = Unpooled.buffer();
                  Frame frame = isCallBack ? Frame.message(Bytes.utf8("hello")) : Frame.CALL_BACK;
                  FrameBatch.write(List.of(frame), batch);
                  call.sendMessage(ByteBufUtil.getBytes(batch));
                  return new ServerCall.Listener<>() {
                    @Override
                    public void onCancel() {
                      events.add(isCallBack ? "call back closed" : "link closed");
                    }
                  };
                });
    return NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
        .directExecutor()
        .addService(service.build())
        .build()
        .start();
  }
}
