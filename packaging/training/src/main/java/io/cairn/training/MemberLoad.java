// SPDX-License-Identifier: Apache-2.0
package io.cairn.training;

import static io.cairn.training.Connections.SECONDS_MAX;
import static io.cairn.training.Requests.compareAndSwap;
import static io.cairn.training.Requests.get;
import static io.cairn.training.Requests.key;
import static io.cairn.training.Requests.page;
import static io.cairn.training.Requests.put;

import com.google.protobuf.ByteString;
import io.cairn.apiprotos.etcdserverpb.CompactionRequest;
import io.cairn.apiprotos.etcdserverpb.DeleteRangeRequest;
import io.cairn.apiprotos.etcdserverpb.KVGrpc;
import io.cairn.apiprotos.etcdserverpb.LeaseGrantRequest;
import io.cairn.apiprotos.etcdserverpb.LeaseGrpc;
import io.cairn.apiprotos.etcdserverpb.RangeStreamResponse;
import io.cairn.apiprotos.etcdserverpb.RequestOp;
import io.cairn.apiprotos.etcdserverpb.TxnRequest;
import io.cairn.apiprotos.etcdserverpb.WatchCreateRequest;
import io.cairn.apiprotos.etcdserverpb.WatchGrpc;
import io.cairn.apiprotos.etcdserverpb.WatchRequest;
import io.cairn.apiprotos.etcdserverpb.WatchResponse;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** The requests that the training client sends to a single member. */
final class MemberLoad {
  private static final int PUTS = 20_000;
  private static final int SEQUENTIAL_PUTS = 1_000;
  private static final int MIXED = 16_000;
  private static final int KEYS = 20_000;

  /** The number of stored keys. It is large enough that the recovery code gets JIT-compiled. */
  private static final int STORED_KEYS = 80_000;

  private static final int KEYS_PER_TXN = 128;
  private static final int GETS = 12_000;
  private static final int PAGES = 1_000;
  private static final int STREAMS = 10;
  private static final int KEYS_PER_STREAM = 10_000;
  private static final int IN_FLIGHT = 16;

  private MemberLoad() {}

  /** Runs the write workload against an initially empty member. */
  static void write(Connections member) throws Exception {
    member.send(SEQUENTIAL_PUTS, 1, (kv, i) -> kv.put(put(key(i, KEYS))));
    member.send(PUTS, IN_FLIGHT, (kv, i) -> kv.put(put(key(i, KEYS))));
    // Start the watch at a past revision, as a client does after listing keys.
    CompletableFuture<WatchResponse> event = watch(member.one());
    member.send(MIXED, 16 * IN_FLIGHT, MemberLoad::mixed);
    event.get(SECONDS_MAX, TimeUnit.SECONDS);
    LeaseGrpc.newFutureStub(member.one())
        .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(60).build())
        .get(SECONDS_MAX, TimeUnit.SECONDS);
    member.send(STORED_KEYS / KEYS_PER_TXN, IN_FLIGHT, (kv, i) -> kv.txn(manyPuts(i)));
    compact(member.one());
  }

  /** Reads the keys that {@link #write} has stored. Some of the reads reach the storage engine. */
  static void read(Connections member) throws Exception {
    member.send(
        GETS, IN_FLIGHT, (kv, i) -> kv.range(get(i % 2 == 0 ? key(i, KEYS) : storedKey(5 * i))));
    member.send(PAGES, IN_FLIGHT, (kv, i) -> kv.range(page(storedKey(i), i % 10 == 0 ? 500 : 100)));
    streams(member.one());
  }

  private static Future<?> mixed(KVGrpc.KVFutureStub kv, int number) {
    ByteString key = key(number, KEYS);
    if (number % 100 == 0) {
      return kv.deleteRange(DeleteRangeRequest.newBuilder().setKey(key).build());
    }
    return switch (number % 7) {
      case 0, 1 -> kv.range(get(key));
      case 2 -> kv.range(page(key, 100));
      case 3, 4 -> kv.txn(compareAndSwap(key));
      default -> kv.put(put(key));
    };
  }

  private static TxnRequest manyPuts(int number) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (int i = 0; i < KEYS_PER_TXN; i++) {
      txn.addSuccess(
          RequestOp.newBuilder().setRequestPut(put(storedKey(number * KEYS_PER_TXN + i))));
    }
    return txn.build();
  }

  private static ByteString storedKey(int number) {
    return ByteString.copyFromUtf8("stored/" + Long.toHexString(number * 0x9e37_79b9_7f4a_7c15L));
  }

  private static CompletableFuture<WatchResponse> watch(ManagedChannel channel) {
    CompletableFuture<WatchResponse> event = new CompletableFuture<>();
    StreamObserver<WatchRequest> requests =
        WatchGrpc.newStub(channel)
            .watch(
                new StreamObserver<>() {
                  @Override
                  public void onNext(WatchResponse response) {
                    if (response.getEventsCount() > 0) {
                      event.complete(response);
                    }
                  }

                  @Override
                  public void onError(Throwable failure) {
                    event.completeExceptionally(failure);
                  }

                  @Override
                  public void onCompleted() {
                    event.completeExceptionally(new IllegalStateException("the watch ended"));
                  }
                });
    ByteString everything = ByteString.copyFrom(new byte[1]);
    List<WatchCreateRequest.Builder> watchers =
        List.of(
            WatchCreateRequest.newBuilder().setKey(everything).setRangeEnd(everything),
            // This request imitates how the Kubernetes API server watches all objects of one kind.
            WatchCreateRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("0"))
                .setRangeEnd(ByteString.copyFromUtf8("1"))
                .setPrevKv(true)
                .setProgressNotify(true));
    for (WatchCreateRequest.Builder watcher : watchers) {
      requests.onNext(
          WatchRequest.newBuilder().setCreateRequest(watcher.setStartRevision(1)).build());
    }
    return event;
  }

  private static void compact(ManagedChannel channel) throws Exception {
    KVGrpc.KVFutureStub kv = KVGrpc.newFutureStub(channel);
    long revision =
        kv.range(get(ByteString.copyFromUtf8("any")))
            .get(SECONDS_MAX, TimeUnit.SECONDS)
            .getHeader()
            .getRevision();
    kv.compact(CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build())
        .get(SECONDS_MAX, TimeUnit.SECONDS);
  }

  /** Lists key ranges in the same way as the Kubernetes API server. */
  private static void streams(ManagedChannel channel) {
    KVGrpc.KVBlockingStub kv =
        KVGrpc.newBlockingStub(channel).withDeadlineAfter(SECONDS_MAX, TimeUnit.SECONDS);
    for (int i = 0; i < STREAMS; i++) {
      int keys = 0;
      Iterator<RangeStreamResponse> parts =
          kv.rangeStream(page(ByteString.copyFromUtf8("stored/"), KEYS_PER_STREAM));
      while (parts.hasNext()) {
        keys += parts.next().getRangeResponse().getKvsCount();
      }
      if (keys != KEYS_PER_STREAM) {
        throw new IllegalStateException("a stream ended after " + keys + " keys");
      }
    }
  }
}
