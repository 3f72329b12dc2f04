// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc;

import static io.cairn.apigrpc.TransportFixture.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.apiprotos.etcdserverpb.KVGrpc;
import io.cairn.apiprotos.etcdserverpb.PutRequest;
import io.cairn.apiprotos.etcdserverpb.RangeRequest;
import io.cairn.apiprotos.etcdserverpb.TxnRequest;
import io.cairn.conformancetests.protocol.RawMessages;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.PutResult;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.transport.TransportOptions;
import io.grpc.CallOptions;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.util.AbstractList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** A failing call returns etcd's status code and message, and does not affect other calls. */
@ParameterizedClass
@EnumSource(Http2Server.class)
final class RefusedCallsTest {
  private final ScriptedStore store = new ScriptedStore();
  @AutoClose private final TransportFixture fixture;

  RefusedCallsTest(Http2Server server) {
    fixture = new TransportFixture(server);
  }

  @BeforeEach
  void start() throws IOException {
    fixture.start(store, TransportOptions.DEFAULT);
  }

  @Test
  void refusalHasEtcdsCodeAndText() {
    store.put =
        (caller, request) ->
            CompletableFuture.failedFuture(new StoreException(new Reason.KeyMissing()));

    assertFails(
        () -> kv().put(PutRequest.getDefaultInstance()),
        Status.Code.INVALID_ARGUMENT,
        "etcdserver: key is not provided");
  }

  @Test
  void errorEndsItsCallAndNotThoseThatWaitBehindIt() throws Exception {
    CompletableFuture<RangeResult> first = new CompletableFuture<>();
    CompletableFuture<RangeResult> second = new CompletableFuture<>();
    store.range = (caller, request) -> request.limit() == 1 ? first : second;
    // The put runs on the event loop, so both results are queued before the loop handles either.
    store.put =
        (caller, request) -> {
          first.complete(new RangeResult(ScriptedStore.HEADER, new NoMemory(), false, 1));
          second.complete(new RangeResult(ScriptedStore.HEADER, List.of(), false, 5));
          return ScriptedStore.done(new PutResult(ScriptedStore.HEADER, null));
        };
    KVGrpc.KVFutureStub stub = KVGrpc.newFutureStub(fixture.channel());

    var failing = stub.range(RangeRequest.newBuilder().setLimit(1).build());
    var behind = stub.range(RangeRequest.newBuilder().setLimit(2).build());
    var _ = store.nextAsked();
    var _ = store.nextAsked();
    var _ = kv().put(PutRequest.getDefaultInstance());

    assertThat(behind.get(60, TimeUnit.SECONDS).getCount()).isEqualTo(5);
    assertThatThrownBy(() -> failing.get(60, TimeUnit.SECONDS))
        .hasStackTraceContaining("cairn: internal error (OutOfMemoryError)");
    assertThat(fixture.logged()).hasSize(1).allMatch(line -> line.contains("direct buffer memory"));
  }

  /** Key-values that simulate a lack of direct memory when they are written. */
  private static final class NoMemory extends AbstractList<Bytes> {
    @Override
    public Bytes get(int index) {
      throw new OutOfMemoryError("direct buffer memory");
    }

    @Override
    public int size() {
      return 1;
    }
  }

  @Test
  void mistakeOfTheStoreEndsTheCallAndLeavesATrace() {
    store.put =
        (caller, request) -> CompletableFuture.failedFuture(new IllegalStateException("oops"));
    store.range =
        (caller, request) -> {
          throw new IllegalStateException("thrown, against the contract");
        };

    assertFails(
        () -> kv().put(PutRequest.getDefaultInstance()),
        Status.Code.INTERNAL,
        "cairn: internal error (IllegalStateException)");
    assertFails(
        () -> kv().range(RangeRequest.getDefaultInstance()),
        Status.Code.INTERNAL,
        "cairn: internal error (IllegalStateException)");
    assertThat(fixture.logged()).hasSize(2).allMatch(line -> line.contains("IllegalState"));
    assertThat(kv().txn(TxnRequest.getDefaultInstance()).getSucceeded()).isTrue();
  }

  @Test
  void malformedMessageIsRefusedAndOtherCallsContinue() {
    byte[] message = {(byte) 0xff, 1, 2};

    assertFails(
        () -> fixture.call("etcdserverpb.KV/Put", message),
        Status.Code.INTERNAL,
        "grpc: error unmarshalling request: unknown wire type 7 (at offset 2)");
    assertThat(kv().put(PutRequest.getDefaultInstance()).getHeader().getRevision()).isEqualTo(9);
  }

  @Test
  void messageBeyondLimitIsRefusedWithEtcdsText() {
    byte[] largest = new byte[2_097_152];
    // One unknown field fills the message, except for its tag and length.
    fill(largest);

    assertThat(fixture.call("etcdserverpb.KV/Put", largest)).isNotEmpty();
    for (int bytes : new int[] {2_097_153, 4_194_305, 20_000_000}) {
      assertFails(
          () -> fixture.call("etcdserverpb.KV/Put", new byte[bytes]),
          Status.Code.RESOURCE_EXHAUSTED,
          "grpc: received message larger than max (" + bytes + " vs. 2097152)");
    }
    assertThat(fixture.call("etcdserverpb.KV/Put", largest))
        .as("the connection goes on")
        .isNotEmpty();
  }

  private static void fill(byte[] message) {
    int length = message.length - 5;
    message[0] = 0x7a;
    message[1] = (byte) (length | 0x80);
    message[2] = (byte) (length >> 7 | 0x80);
    message[3] = (byte) (length >> 14 | 0x80);
    message[4] = (byte) (length >> 21);
  }

  /** The message is a few kilobytes when compressed, but would exhaust memory if decompressed. */
  @Test
  void compressedMessageThatGrowsWithoutBoundIsRefused() {
    assertFails(
        () ->
            ClientCalls.blockingUnaryCall(
                fixture.channel(),
                RawMessages.unary("etcdserverpb.KV/Put"),
                CallOptions.DEFAULT.withCompression("gzip"),
                new byte[100_000_000]),
        Status.Code.RESOURCE_EXHAUSTED,
        "grpc: received message after decompression larger than max 2097152");
    assertThat(kv().put(PutRequest.getDefaultInstance()).hasHeader()).isTrue();
  }

  @Test
  void unknownMethodIsRefusedWithEtcdsText() {
    assertFails(
        () -> fixture.call("etcdserverpb.Cache/Get", new byte[0]),
        Status.Code.UNIMPLEMENTED,
        "unknown service etcdserverpb.Cache");
    assertFails(
        () -> fixture.call("etcdserverpb.KV/Shout", new byte[0]),
        Status.Code.UNIMPLEMENTED,
        "unknown method Shout for service etcdserverpb.KV");
  }

  @Test
  void learnerRefusesEveryServiceWithTheSameCode() {
    StoreException refusal = new StoreException(new Reason.NotSupportedForLearner());
    store.membersRefusal = refusal;
    store.range = (caller, request) -> CompletableFuture.failedFuture(refusal);
    HealthGrpc.HealthBlockingStub health = HealthGrpc.newBlockingStub(fixture.channel());
    HealthCheckRequest whole = HealthCheckRequest.getDefaultInstance();

    List<ThrowingCallable> calls =
        List.of(
            () -> health.check(whole),
            () -> health.watch(whole).next(),
            () -> fixture.call("grpc.health.v1.Health/List", new byte[0]),
            () -> fixture.call("v3electionpb.Election/Leader", new byte[] {0x0a, 1, 'e'}));

    for (var refused : calls) {
      assertFails(
          refused, Status.Code.FAILED_PRECONDITION, "etcdserver: rpc not supported for learner");
    }
  }

  private KVGrpc.KVBlockingStub kv() {
    return KVGrpc.newBlockingStub(fixture.channel());
  }
}
