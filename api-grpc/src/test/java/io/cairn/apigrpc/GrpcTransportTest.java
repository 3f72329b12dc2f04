// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc;

import static io.cairn.apigrpc.TransportFixture.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import io.cairn.apiprotos.etcdserverpb.KVGrpc;
import io.cairn.apiprotos.etcdserverpb.PutRequest;
import io.cairn.apiprotos.etcdserverpb.PutResponse;
import io.cairn.apiprotos.etcdserverpb.RangeRequest;
import io.cairn.apiprotos.etcdserverpb.RangeResponse;
import io.cairn.apiprotos.etcdserverpb.ResponseHeader;
import io.cairn.environment.FreePorts;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.PutResult;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.transport.TransportOptions;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests unary calls over a real socket, and the lifecycle of the listener. */
final class GrpcTransportTest {
  private final ScriptedStore store = new ScriptedStore();
  @AutoClose private final TransportFixture fixture = new TransportFixture();

  @BeforeEach
  void start() throws IOException {
    fixture.start(store, TransportOptions.DEFAULT);
  }

  @Test
  void putReachesTheStoreAndItsAnswerTheClient() throws InterruptedException {
    KeyValue previous = new KeyValue(Bytes.utf8("k"), 2, 3, 2, Bytes.utf8("old"), 5);
    store.put =
        (caller, request) ->
            ScriptedStore.done(
                new PutResult(ScriptedStore.HEADER, KeyValueFormat.encode(previous)));

    PutResponse response =
        kv().put(
                PutRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("k"))
                    .setValue(ByteString.copyFromUtf8("v"))
                    .setLease(-3)
                    .setPrevKv(true)
                    .build());

    assertThat(store.nextAsked().request())
        .isEqualTo(
            new io.cairn.spi.store.PutRequest(
                Bytes.utf8("k"), Bytes.utf8("v"), -3, true, false, false));
    assertThat(response.getHeader())
        .isEqualTo(
            ResponseHeader.newBuilder()
                .setClusterId(7)
                .setMemberId(8)
                .setRevision(9)
                .setRaftTerm(2)
                .setLeaderId(6)
                .build());
    assertThat(response.getPrevKv().getValue().toStringUtf8()).isEqualTo("old");
    assertThat(response.getPrevKv().getLease()).isEqualTo(5);
  }

  @Test
  void answersThatComeFromAnotherThreadReachTheirCalls() throws Exception {
    int calls = 500;
    List<CompletableFuture<PutResult>> answers = new ArrayList<>();
    store.put =
        (caller, request) -> {
          CompletableFuture<PutResult> answer = new CompletableFuture<>();
          synchronized (answers) {
            answers.add(answer);
          }
          return answer;
        };
    List<ListenableFuture<PutResponse>> responses = new ArrayList<>();
    KVGrpc.KVFutureStub stub = KVGrpc.newFutureStub(fixture.channel());
    for (int i = 0; i < calls; i++) {
      responses.add(stub.put(PutRequest.newBuilder().setLease(i).build()));
    }
    for (int i = 0; i < calls; i++) {
      var _ = store.nextAsked();
    }

    List<CompletableFuture<PutResult>> waiting;
    synchronized (answers) {
      waiting = List.copyOf(answers);
    }
    for (CompletableFuture<PutResult> answer : waiting) {
      answer.complete(new PutResult(ScriptedStore.HEADER, null));
    }

    for (var response : responses) {
      assertThat(response.get(60, TimeUnit.SECONDS).getHeader().getRevision()).isEqualTo(9);
    }
  }

  @Test
  void executorOfCallIsItsEventLoop() throws Exception {
    CompletableFuture<String> thread = new CompletableFuture<>();
    store.range =
        (caller, request) ->
            CompletableFuture.supplyAsync(
                () -> {
                  thread.complete(Thread.currentThread().getName());
                  return new RangeResult(ScriptedStore.HEADER, List.of(), false, 0);
                },
                task -> new Thread(() -> caller.call().executor().execute(task)).start());

    assertThat(kv().range(RangeRequest.getDefaultInstance()).hasHeader()).isTrue();
    assertThat(thread.get(60, TimeUnit.SECONDS)).startsWith("grpc-loop");
  }

  @Test
  void rangeOfManyLargeValuesArrivesWhole() {
    List<Bytes> kvs = new ArrayList<>();
    for (int i = 0; i < 300; i++) {
      kvs.add(
          KeyValueFormat.encode(
              new KeyValue(Bytes.utf8("key" + i), 2, 2 + i, 1, Bytes.of(new byte[i * 100]), 0)));
    }
    store.range =
        (caller, request) ->
            ScriptedStore.done(new RangeResult(ScriptedStore.HEADER, kvs, true, 1000));

    RangeResponse response = kv().range(RangeRequest.getDefaultInstance());

    assertThat(response.getKvsList()).hasSize(300);
    assertThat(response.getKvs(299).getValue().size()).isEqualTo(29_900);
    assertThat(response.getMore()).isTrue();
    assertThat(response.getCount()).isEqualTo(1000);
  }

  @Test
  void compressedRequestsAreUnderstood() throws InterruptedException {
    String value = "v".repeat(10_000);

    PutResponse response =
        kv().withCompression("gzip")
            .put(PutRequest.newBuilder().setValue(ByteString.copyFromUtf8(value)).build());

    assertThat(response.hasHeader()).isTrue();
    assertThat(((io.cairn.spi.store.PutRequest) store.nextAsked().request()).value())
        .isEqualTo(Bytes.utf8(value));
  }

  @Test
  void callerIsReadFromMetadata() throws InterruptedException {
    Metadata both = new Metadata();
    both.put(ascii("authorization"), "Bearer second");
    both.put(ascii("token"), "Bearer first");
    both.put(ascii("hasleader"), "true");
    both.put(ascii("grpcgateway-accept"), "x");
    Metadata fallback = new Metadata();
    fallback.put(ascii("authorization"), "plain");
    fallback.put(ascii("hasleader"), "TRUE");

    Caller first = callerOf(both);
    Caller second = callerOf(fallback);
    Caller anonymous = callerOf(new Metadata());

    assertThat(first.token()).isEqualTo("first");
    assertThat(first.requireLeader()).isTrue();
    assertThat(first.viaGateway()).isTrue();
    assertThat(second.token()).isEqualTo("plain");
    assertThat(second.requireLeader()).isFalse();
    assertThat(second.viaGateway()).isFalse();
    assertThat(anonymous.token()).isNull();
  }

  private Caller callerOf(Metadata metadata) throws InterruptedException {
    PutResponse response =
        kv().withInterceptors(MetadataUtils.newAttachHeadersInterceptor(metadata))
            .put(PutRequest.getDefaultInstance());
    assertThat(response.hasHeader()).isTrue();
    return store.nextAsked().caller();
  }

  @Test
  void storeLearnsThatTheCallerHasGone() throws Exception {
    store.put = (caller, request) -> new CompletableFuture<>();
    CountDownLatch ended = new CountDownLatch(1);
    CountDownLatch endedBefore = new CountDownLatch(1);

    var put = KVGrpc.newFutureStub(fixture.channel()).put(PutRequest.getDefaultInstance());
    Caller.Call call = store.nextAsked().caller().call();
    call.onEnd(ended::countDown);

    put.cancel(true);

    assertThat(ended.await(60, TimeUnit.SECONDS)).isTrue();
    assertThat(call.ended()).isTrue();
    call.onEnd(endedBefore::countDown);
    assertThat(endedBefore.getCount()).as("runs at once, since the call has ended").isZero();
  }

  @Test
  void healthOfTheServerIsServingAndOthersAreUnknown() {
    HealthGrpc.HealthBlockingStub health = HealthGrpc.newBlockingStub(fixture.channel());

    assertThat(health.check(HealthCheckRequest.getDefaultInstance()).getStatus())
        .isEqualTo(ServingStatus.SERVING);
    assertFails(
        () -> health.check(HealthCheckRequest.newBuilder().setService("x").build()),
        Status.Code.NOT_FOUND,
        "unknown service");
    assertThat(fixture.call("grpc.health.v1.Health/List", new byte[0]))
        .as("one entry: no name, status 1")
        .containsExactly(0x0a, 6, 0x0a, 0, 0x12, 2, 0x08, 1);
  }

  @Test
  void everyAddressIsBoundAndReported() throws IOException {
    GrpcTransport second =
        Transports.of(fixture.log(), new GrpcSettings(1, 1 << 20, 1 << 20, 1000));
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    List<InetSocketAddress> bound =
        second.start(store, List.of(any, any), TransportOptions.DEFAULT);

    try {
      assertThat(bound).hasSize(2).doesNotHaveDuplicates().noneMatch(a -> a.getPort() == 0);
      for (InetSocketAddress address : bound) {
        try (TransportFixture.Client client = new TransportFixture.Client(address)) {
          assertThat(
                  KVGrpc.newBlockingStub(client.channel())
                      .put(PutRequest.getDefaultInstance())
                      .hasHeader())
              .isTrue();
        }
      }
    } finally {
      second.stop();
    }
  }

  @Test
  void nothingStaysBoundIfOneAddressIsTaken() throws IOException {
    GrpcTransport second = Transports.of(Http2Server.BUILT_IN, fixture.log());
    InetAddress loopback = InetAddress.getLoopbackAddress();
    int free = FreePorts.next();
    InetSocketAddress taken = fixture.address();

    assertThatThrownBy(() ->
            second.start(
                store,
                List.of(new InetSocketAddress(loopback, free), taken),
                TransportOptions.DEFAULT))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(String.valueOf(taken.getPort()));

    try (ServerSocket again = new ServerSocket(free, 1, loopback)) {
      assertThat(again.isBound()).isTrue();
    }
  }

  /**
   * The server sends only the responses that fit a budget of 1 MiB. The rest wait until the client
   * reads.
   */
  @Test
  void unreadLargeResponsesAreBounded() throws Exception {
    Bytes kv =
        KeyValueFormat.encode(
            new KeyValue(Bytes.utf8("k"), 1, 1, 1, Bytes.of(new byte[800_000]), 0));
    store.range =
        (caller, request) ->
            ScriptedStore.done(new RangeResult(ScriptedStore.HEADER, List.of(kv), false, 1));
    GrpcTransport small = Transports.of(fixture.log(), new GrpcSettings(1, 1 << 20, 1 << 20, 1000));
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    InetSocketAddress bound = small.start(store, List.of(any), TransportOptions.DEFAULT).getFirst();
    try (TransportFixture.Client client = new TransportFixture.Client(bound)) {
      List<ListenableFuture<RangeResponse>> responses = new ArrayList<>();
      for (int i = 0; i < 20; i++) {
        responses.add(
            KVGrpc.newFutureStub(client.channel()).range(RangeRequest.getDefaultInstance()));
      }

      for (var response : responses) {
        assertThat(response.get(60, TimeUnit.SECONDS).getKvs(0).getValue().size())
            .isEqualTo(800_000);
      }
    } finally {
      small.stop();
    }
  }

  @Test
  void bytesThatAreNotHttpCostTheirConnectionOnly() throws IOException {
    byte[] garbage = new byte[100_000];
    new java.util.Random(3).nextBytes(garbage);
    try (Socket socket = new Socket(fixture.address().getAddress(), fixture.address().getPort())) {
      socket.setSoTimeout(60_000);
      socket.getOutputStream().write(garbage);
      int last;
      do {
        last = socket.getInputStream().read();
      } while (last >= 0);
    } catch (SocketException e) {
      // The server has reset the connection, possibly before the client read the last data.
    }

    assertThat(kv().put(PutRequest.getDefaultInstance()).hasHeader()).isTrue();
  }

  @Test
  void drainLetsRunningCallsFinish() throws Exception {
    CompletableFuture<PutResult> answer = new CompletableFuture<>();
    store.put = (caller, request) -> answer;
    var response = KVGrpc.newFutureStub(fixture.channel()).put(PutRequest.getDefaultInstance());
    var _ = store.nextAsked();

    Thread drainer = Thread.ofPlatform().start(() -> fixture.transport().drain(120_000));
    answer.complete(new PutResult(ScriptedStore.HEADER, null));

    assertThat(response.get(60, TimeUnit.SECONDS).hasHeader()).isTrue();
    assertThat(drainer.join(java.time.Duration.ofSeconds(60))).isTrue();
  }

  private KVGrpc.KVBlockingStub kv() {
    return KVGrpc.newBlockingStub(fixture.channel());
  }

  private static Metadata.Key<String> ascii(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }
}
