// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import io.cairn.apigrpc.GrpcSettings;
import io.cairn.apigrpc.GrpcTransport;
import io.cairn.apigrpc.RawStream;
import io.cairn.apigrpc.ScriptedStore;
import io.cairn.apigrpc.TransportFixture;
import io.cairn.apigrpc.Transports;
import io.cairn.apiprotos.etcdserverpb.KVGrpc;
import io.cairn.apiprotos.etcdserverpb.PutRequest;
import io.cairn.apiprotos.etcdserverpb.PutResponse;
import io.cairn.apiprotos.etcdserverpb.WatchCreateRequest;
import io.cairn.apiprotos.etcdserverpb.WatchGrpc;
import io.cairn.apiprotos.etcdserverpb.WatchRequest;
import io.cairn.apiprotos.etcdserverpb.WatchResponse;
import io.cairn.spi.store.PutResult;
import io.cairn.spi.transport.TransportOptions;
import io.grpc.stub.StreamObserver;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests large requests over a socket. The memory budget fits one such request. */
final class RequestReaderTest {

  private static final int LARGE = 600_000;
  private static final int SMALL = 10_000;

  private final ScriptedStore store = new ScriptedStore();
  private final TransportFixture fixture = new TransportFixture();
  private final BlockingQueue<CompletableFuture<PutResult>> answers = new LinkedBlockingQueue<>();
  private final List<TransportFixture.Client> clients = new ArrayList<>();
  private final List<GrpcTransport> transports = new ArrayList<>();
  private InetSocketAddress address = new InetSocketAddress(0);

  @BeforeEach
  void start() throws IOException {
    store.put =
        (caller, request) -> {
          CompletableFuture<PutResult> answer = new CompletableFuture<>();
          answers.add(answer);
          return answer;
        };
    start(60_000);
  }

  private void start(long stalledMillis) throws IOException {
    GrpcTransport started =
        Transports.of(fixture.log(), new GrpcSettings(1, 1 << 20, 1_000_000, stalledMillis));
    transports.add(started);
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    address = started.start(store, List.of(any), TransportOptions.DEFAULT).getFirst();
  }

  @AfterEach
  void stop() {
    clients.forEach(TransportFixture.Client::close);
    transports.forEach(GrpcTransport::stop);
  }

  private TransportFixture.Client connect() {
    TransportFixture.Client client = new TransportFixture.Client(address);
    clients.add(client);
    return client;
  }

  private static ListenableFuture<PutResponse> put(
      TransportFixture.Client client, String key, int bytes) {
    return KVGrpc.newFutureStub(client.channel())
        .put(
            PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFrom(new byte[bytes]))
                .build());
  }

  private String asked() throws InterruptedException {
    ScriptedStore.Asked next = store.asked.poll(60, TimeUnit.SECONDS);
    return next != null && next.request() instanceof io.cairn.spi.store.PutRequest put
        ? put.key().toUtf8() + " " + put.value().length()
        : "nothing";
  }

  private void answer() throws InterruptedException {
    CompletableFuture<PutResult> next = answers.poll(60, TimeUnit.SECONDS);
    assertThat(next).isNotNull();
    next.complete(new PutResult(ScriptedStore.HEADER, null));
  }

  private static void assertAnswered(ListenableFuture<PutResponse> put) throws Exception {
    assertThat(put.get(60, TimeUnit.SECONDS).hasHeader()).isTrue();
  }

  @Test
  void largeRequestsQueueAndSmallOnesNeverWait() throws Exception {
    TransportFixture.Client client = connect();
    ListenableFuture<PutResponse> first = put(client, "first", LARGE);
    assertThat(asked()).isEqualTo("first 600000");
    ListenableFuture<PutResponse> second = put(client, "second", LARGE);
    ListenableFuture<PutResponse> small = put(client, "small", SMALL);

    // The small request arrives on the same connection, after the first frames of the second
    // request.
    assertThat(asked()).isEqualTo("small 10000");
    answer();
    assertAnswered(first);

    assertThat(asked()).isEqualTo("second 600000");
    answer();
    answer();
    assertAnswered(small);
    assertAnswered(second);
  }

  @Test
  void manyLargeRequestsOfManyClientsAllSucceed() throws Exception {
    List<ListenableFuture<PutResponse>> puts = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      TransportFixture.Client client = connect();
      for (int j = 0; j < 8; j++) {
        puts.add(put(client, "key", LARGE));
      }
    }

    for (int i = 0; i < puts.size(); i++) {
      assertThat(asked()).isEqualTo("key 600000");
      assertThat(store.asked).as("asked beside it").isEmpty();
      answer();
    }

    for (ListenableFuture<PutResponse> put : puts) {
      assertAnswered(put);
    }
  }

  /** The store still uses the request of a cancelled call. */
  @Test
  void placeIsKeptUntilTheStoreNeedsTheRequestNoMore() throws Exception {
    TransportFixture.Client client = connect();
    ListenableFuture<PutResponse> cancelled = put(client, "cancelled", LARGE);
    assertThat(asked()).isEqualTo("cancelled 600000");
    cancelled.cancel(true);
    ListenableFuture<PutResponse> next = put(client, "next", LARGE);
    ListenableFuture<PutResponse> small = put(client, "small", SMALL);
    assertThat(asked()).isEqualTo("small 10000");

    answer();

    assertThat(asked()).isEqualTo("next 600000");
    answer();
    answer();
    assertAnswered(small);
    assertAnswered(next);
  }

  @Test
  void cancelledWaitingCallLeavesQueue() throws Exception {
    TransportFixture.Client client = connect();
    TransportFixture.Client other = connect();
    ListenableFuture<PutResponse> first = put(client, "first", LARGE);
    assertThat(asked()).isEqualTo("first 600000");
    ListenableFuture<PutResponse> cancelled = put(client, "cancelled", LARGE);
    ListenableFuture<PutResponse> hungUp = put(other, "hung up", LARGE);
    ListenableFuture<PutResponse> smallOfOther = put(other, "small", SMALL);
    assertThat(asked()).isEqualTo("small 10000");
    cancelled.cancel(true);
    other.close();
    assertThatThrownBy(() -> hungUp.get(60, TimeUnit.SECONDS))
        .isInstanceOf(ExecutionException.class);

    ListenableFuture<PutResponse> last = put(client, "last", LARGE);
    answer();
    assertAnswered(first);

    assertThat(asked()).isEqualTo("last 600000");
    answer();
    answer();
    assertAnswered(last);
    assertThatThrownBy(() -> smallOfOther.get(60, TimeUnit.SECONDS))
        .isInstanceOf(ExecutionException.class);
  }

  /** A stream releases the memory of each request as soon as the request has been read. */
  @Test
  void streamReleasesMemoryOfProcessedRequests() throws Exception {
    TransportFixture.Client client = connect();
    StreamObserver<WatchRequest> watch = WatchGrpc.newStub(client.channel()).watch(new Unheard());
    for (int i = 0; i < 3; i++) {
      watch.onNext(
          WatchRequest.newBuilder()
              .setCreateRequest(
                  WatchCreateRequest.newBuilder().setKey(ByteString.copyFrom(new byte[LARGE])))
              .build());
    }
    ScriptedStore.ScriptedWatch watchers = store.watches.poll(60, TimeUnit.SECONDS);
    assertThat(watchers).isNotNull();
    for (int i = 0; i < 3; i++) {
      assertThat(watchers.nextRequest()).isInstanceOf(io.cairn.spi.store.WatchRequest.class);
    }

    ListenableFuture<PutResponse> put = put(client, "put", LARGE);

    assertThat(asked()).isEqualTo("put 600000");
    answer();
    assertAnswered(put);
  }

  /**
   * Otherwise, after many large requests, a client could send their combined size while its next
   * request waits.
   */
  @Test
  void windowOfStreamDoesNotGrowWithEachLargeRequest() throws Exception {
    int count = 5;
    byte[] message =
        WatchRequest.newBuilder()
            .setCreateRequest(
                WatchCreateRequest.newBuilder().setKey(ByteString.copyFrom(new byte[LARGE])))
            .build()
            .toByteArray();
    ByteArrayOutputStream requests = new ByteArrayOutputStream();
    DataOutputStream messages = new DataOutputStream(requests);
    for (int i = 0; i < count; i++) {
      messages.writeByte(0);
      messages.writeInt(message.length);
      messages.write(message);
    }

    try (RawStream watch = new RawStream(address, "/etcdserverpb.Watch/Watch")) {
      watch.send(requests.toByteArray());
      ScriptedStore.ScriptedWatch watchers = store.watches.poll(60, TimeUnit.SECONDS);
      assertThat(watchers).isNotNull();
      for (int i = 0; i < count; i++) {
        assertThat(watchers.nextRequest()).isInstanceOf(io.cairn.spi.store.WatchRequest.class);
      }

      assertThat(watch.window()).isBetween(1L, (long) RequestReader.WINDOW_BYTES + message.length);
    }
  }

  /** The client may be suspended, or may have vanished without closing the connection. */
  @Test
  void stalledRequestReleasesItsMemoryWhenOthersWait() throws Exception {
    start(50);
    try (RawStream stalled = new RawStream(address, "/etcdserverpb.KV/Put")) {
      stalled.send(beginOfLargePut());
      stalled.awaitLargerWindow();

      ListenableFuture<PutResponse> next = put(connect(), "next", LARGE);

      assertThat(asked()).isEqualTo("next 600000");
      answer();
      assertAnswered(next);
    }
  }

  @Test
  void completeRequestWithoutAnEndOfStreamReleasesItsMemoryWhenOthersWait() throws Exception {
    start(50);
    byte[] put =
        PutRequest.newBuilder()
            .setValue(ByteString.copyFrom(new byte[LARGE]))
            .build()
            .toByteArray();
    try (RawStream stalled = new RawStream(address, "/etcdserverpb.KV/Put")) {
      stalled.send(
          ByteBuffer.allocate(5 + put.length).put((byte) 0).putInt(put.length).put(put).array());

      ListenableFuture<PutResponse> next = put(connect(), "next", LARGE);

      assertThat(asked()).isEqualTo("next 600000");
      answer();
      assertAnswered(next);
    }
  }

  /** The first bytes of a request. */
  private static byte[] beginOfLargePut() {
    return ByteBuffer.allocate(5 + SMALL).put((byte) 0).putInt(LARGE).array();
  }

  /** Ignores all responses. */
  private static final class Unheard implements StreamObserver<WatchResponse> {
    @Override
    public void onNext(WatchResponse response) {
      // ignored
    }

    @Override
    public void onError(Throwable failure) {
      // The test is shutting down.
    }

    @Override
    public void onCompleted() {
      // ignored
    }
  }
}
