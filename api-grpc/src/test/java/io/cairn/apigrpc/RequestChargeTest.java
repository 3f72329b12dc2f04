// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc;

import static io.cairn.apigrpc.TransportFixture.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.cairn.apiprotos.etcdserverpb.ClusterGrpc;
import io.cairn.apiprotos.etcdserverpb.Compare;
import io.cairn.apiprotos.etcdserverpb.KVGrpc;
import io.cairn.apiprotos.etcdserverpb.MemberAddRequest;
import io.cairn.apiprotos.etcdserverpb.PutRequest;
import io.cairn.apiprotos.etcdserverpb.RequestOp;
import io.cairn.apiprotos.etcdserverpb.TxnRequest;
import io.cairn.spi.store.KvService;
import io.cairn.spi.store.PutResult;
import io.cairn.spi.transport.TransportOptions;
import io.grpc.Status;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Requests are charged to their connection at the size that they have in memory. */
final class RequestChargeTest {
  private static final String NO_MEMORY =
      "cairn: this member has no memory for more requests or watchers of this connection";
  private static final PutRequest PUT =
      PutRequest.newBuilder().setValue(ByteString.copyFrom(new byte[50_000])).build();

  private final ScriptedStore store = new ScriptedStore();
  @AutoClose private final TransportFixture fixture = new TransportFixture(1 << 20);

  @BeforeEach
  void start() throws IOException {
    fixture.start(store, TransportOptions.DEFAULT);
  }

  @Test
  void cancelledRequestsCountUntilTheStoreHasResponded() throws InterruptedException {
    List<CompletableFuture<PutResult>> pending = new CopyOnWriteArrayList<>();
    store.put =
        (_, _) -> {
          pending.add(new CompletableFuture<>());
          return pending.getLast();
        };
    for (int i = 0; i < 10; i++) {
      var put = KVGrpc.newFutureStub(fixture.channel()).put(PUT);
      var _ = store.nextAsked();
      put.cancel(false);
    }
    TxnRequest large = txn(2_500);

    assertFails(() -> kv().txn(large), Status.Code.UNAVAILABLE, NO_MEMORY);
    pending.forEach(put -> put.complete(new PutResult(ScriptedStore.HEADER, null)));
    // One round trip lets the event loop process the responses.
    assertThat(kv().txn(txn(1)).getSucceeded()).isTrue();
    assertThat(kv().txn(large).getSucceeded()).isTrue();
  }

  @Test
  void decodingStopsAtTheLimitOfElementsNestedOnesIncluded() {
    RequestOp half =
        RequestOp.newBuilder().setRequestTxn(txn(KvService.TXN_ELEMENTS_MAX / 2)).build();
    TxnRequest nested = TxnRequest.newBuilder().addSuccess(half).addFailure(half).build();

    assertFails(
        () -> kv().txn(nested),
        Status.Code.INVALID_ARGUMENT,
        "etcdserver: too many operations in txn request");
  }

  @Test
  void memberWithCountlessUrlsIsRefusedBeforeTheyAreDecoded() {
    MemberAddRequest add =
        MemberAddRequest.newBuilder().addAllPeerURLs(Collections.nCopies(100_000, "u")).build();

    assertFails(
        () -> ClusterGrpc.newBlockingStub(fixture.channel()).memberAdd(add),
        Status.Code.INVALID_ARGUMENT,
        "etcdserver: request is too large");
  }

  private static TxnRequest txn(int compares) {
    return TxnRequest.newBuilder()
        .addAllCompare(Collections.nCopies(compares, Compare.getDefaultInstance()))
        .build();
  }

  private KVGrpc.KVBlockingStub kv() {
    return KVGrpc.newBlockingStub(fixture.channel());
  }
}
