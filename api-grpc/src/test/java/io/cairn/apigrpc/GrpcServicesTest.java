// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.apigrpc.call.RequestMetadata;
import io.cairn.apiprotos.etcdserverpb.KVGrpc;
import io.cairn.apiprotos.etcdserverpb.PutRequest;
import io.cairn.apiprotos.etcdserverpb.WatchGrpc;
import io.cairn.apiprotos.etcdserverpb.WatchRequest;
import io.cairn.apiprotos.etcdserverpb.WatchResponse;
import io.cairn.spi.store.PutResult;
import io.cairn.spi.store.ResponseHeader;
import io.cairn.spi.store.WatchMessage;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the services on an application's own gRPC server, which uses the default executor. */
@ParameterizedClass(name = "in process: {0}")
@ValueSource(booleans = {true, false})
final class GrpcServicesTest {
  private final ScriptedStore store = new ScriptedStore();
  private final GrpcServices services =
      new GrpcServices(store, new TransportFixture().log(), 64 << 10);
  private final Server server;
  private final ManagedChannel channel;

  GrpcServicesTest(boolean isInProcess) throws IOException {
    String name = InProcessServerBuilder.generateName();
    ServerBuilder<?> builder =
        isInProcess
            ? InProcessServerBuilder.forName(name)
            : NettyServerBuilder.forAddress(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    server = builder.addServices(services.definitions()).build().start();
    channel =
        isInProcess
            ? InProcessChannelBuilder.forName(name).build()
            : NettyChannelBuilder.forAddress(server.getListenSockets().getFirst())
                .usePlaintext()
                .build();
  }

  @AfterEach
  void stop() {
    channel.shutdownNow();
    server.shutdownNow();
    services.close();
  }

  @Test
  void requestReachesTheStoreWithItsTokenAndALateResultTheClient() throws Exception {
    CompletableFuture<PutResult> result = new CompletableFuture<>();
    store.put = (_, _) -> result;
    Metadata headers = new Metadata();
    headers.put(RequestMetadata.key("token"), "abc.7");

    var response =
        KVGrpc.newFutureStub(channel)
            .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
            .put(PutRequest.getDefaultInstance());

    assertThat(store.nextAsked().caller().token()).isEqualTo("abc.7");
    result.complete(new PutResult(ScriptedStore.HEADER, null));
    assertThat(response.get(1, TimeUnit.MINUTES).getHeader().getRevision()).isEqualTo(9);
  }

  @Test
  void backlogOfAWatchArrivesInOrderAtThePaceOfItsClient() throws Exception {
    Watching client = new Watching();
    ScriptedStore.ScriptedWatch stream = store.nextWatch();
    for (int revision = 1; revision <= 1000; revision++) {
      stream.say(new WatchMessage.Progress(ResponseHeader.ofRevision(revision), 5));
    }

    for (int revision = 1; revision <= 1000; revision++) {
      client.call.request(1);
      assertThat(client.revisions.poll(1, TimeUnit.MINUTES)).isEqualTo(revision);
    }
    client.call.cancel("done", null);
    assertThat(stream.closed).succeedsWithin(1, TimeUnit.MINUTES);
  }

  @Test
  void callThatHoldsTooMuchMemoryIsEnded() throws Exception {
    Watching client = new Watching();
    ScriptedStore.ScriptedWatch stream = store.nextWatch();

    stream.caller.call().memory().newCharge().add(100 << 10);

    assertThat(client.end.get(1, TimeUnit.MINUTES).getCode()).isEqualTo(Status.Code.UNAVAILABLE);
    assertThat(stream.closed).succeedsWithin(1, TimeUnit.MINUTES);
  }

  @Test
  void closingEndsWatchesAndRefusesCallsSoThatTheServerCanTerminate() throws Exception {
    Watching client = new Watching();
    ScriptedStore.ScriptedWatch stream = store.nextWatch();

    services.close();

    assertThat(stream.closed).isCompleted();
    assertThat(client.end.get(1, TimeUnit.MINUTES).getCode()).isEqualTo(Status.Code.UNAVAILABLE);
    TransportFixture.assertFails(
        () -> KVGrpc.newBlockingStub(channel).put(PutRequest.getDefaultInstance()),
        Status.Code.UNAVAILABLE,
        null);
    assertThat(server.shutdown().awaitTermination(1, TimeUnit.MINUTES)).isTrue();
  }

  private final class Watching extends ClientCall.Listener<WatchResponse> {
    final ClientCall<WatchRequest, WatchResponse> call =
        channel.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
    final BlockingQueue<Long> revisions = new LinkedBlockingQueue<>();
    final CompletableFuture<Status> end = new CompletableFuture<>();

    Watching() {
      call.start(this, new Metadata());
    }

    @Override
    public void onMessage(WatchResponse response) {
      revisions.add(response.getHeader().getRevision());
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      end.complete(status);
    }
  }
}
