// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.apiprotos.etcdserverpb.KVGrpc;
import io.cairn.apiprotos.etcdserverpb.RangeRequest;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.store.RangeStream;
import io.cairn.spi.transport.TransportOptions;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests large responses that clients do not read. The server has memory for one such response. */
@ParameterizedClass
@EnumSource(Http2Server.class)
final class UnreadResponseTest {
  private static final int BUDGET_BYTES = 1 << 20;
  private static final int VALUE_BYTES = 700_000;

  private final ScriptedStore store = new ScriptedStore();
  private final TransportFixture fixture = new TransportFixture();
  private final GrpcTransport transport;
  private final List<ManagedChannel> channels = new ArrayList<>();
  private InetSocketAddress address = new InetSocketAddress(0);

  UnreadResponseTest(Http2Server server) {
    transport =
        Transports.of(server, fixture.log(), new GrpcSettings(1, BUDGET_BYTES, BUDGET_BYTES, 50));
  }

  @BeforeEach
  void start() throws IOException {
    RangeResult large = new RangeResult(ScriptedStore.HEADER, List.of(keyValue()), false, 1);
    store.range = (caller, request) -> ScriptedStore.done(large);
    store.parts = List.of(new RangeStream.Part(large, false), new RangeStream.Part(large, true));
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    address = transport.start(store, List.of(any), TransportOptions.DEFAULT).getFirst();
  }

  @AfterEach
  void stop() {
    channels.forEach(ManagedChannel::shutdownNow);
    transport.stop();
  }

  private static Bytes keyValue() {
    return KeyValueFormat.encode(
        new KeyValue(Bytes.utf8("key"), 2, 2, 1, Bytes.of(new byte[VALUE_BYTES]), 0));
  }

  private ManagedChannel connect() {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(address).usePlaintext().flowControlWindow(64 * 1024).build();
    channels.add(channel);
    return channel;
  }

  /** Makes a call whose client reads only the headers of the response. */
  private <T> Unread<T> begin(MethodDescriptor<RangeRequest, T> method) throws Exception {
    Unread<T> client = new Unread<>(connect().newCall(method, CallOptions.DEFAULT));
    client.call.start(client, new Metadata());
    client.call.sendMessage(RangeRequest.getDefaultInstance());
    client.call.halfClose();
    client.headers.get(60, TimeUnit.SECONDS);
    return client;
  }

  private static final class Unread<T> extends ClientCall.Listener<T> {
    private final ClientCall<RangeRequest, T> call;
    private final CompletableFuture<Metadata> headers = new CompletableFuture<>();
    private final CompletableFuture<Status> end = new CompletableFuture<>();

    private Unread(ClientCall<RangeRequest, T> call) {
      this.call = call;
    }

    Status.Code code() throws Exception {
      call.request(1); // Otherwise the client does not report the status.
      return end.get(60, TimeUnit.SECONDS).getCode();
    }

    @Override
    public void onHeaders(Metadata received) {
      headers.complete(received);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      end.complete(status);
    }
  }

  private void assertLargeResponseArrives() {
    var stub = KVGrpc.newBlockingStub(connect());
    assertThat(stub.range(RangeRequest.getDefaultInstance()).getKvsCount()).isEqualTo(1);
  }

  @Test
  void unreadResponseIsGivenUpWhenOthersNeedItsMemory() throws Exception {
    Unread<?> unread = begin(KVGrpc.getRangeMethod());

    assertLargeResponseArrives();

    assertThat(unread.code()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
  }

  @Test
  void unreadPartOfAStreamIsGivenUpToo() throws Exception {
    Unread<?> unread = begin(KVGrpc.getRangeStreamMethod());

    assertLargeResponseArrives();

    assertThat(unread.code()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
  }
}
