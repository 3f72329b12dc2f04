// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks.load;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.cairn.apiprotos.etcdserverpb.CompactionRequest;
import io.cairn.apiprotos.etcdserverpb.Compare;
import io.cairn.apiprotos.etcdserverpb.KVGrpc;
import io.cairn.apiprotos.etcdserverpb.PutRequest;
import io.cairn.apiprotos.etcdserverpb.RangeRequest;
import io.cairn.apiprotos.etcdserverpb.RangeResponse;
import io.cairn.apiprotos.etcdserverpb.RequestOp;
import io.cairn.apiprotos.etcdserverpb.TxnRequest;
import io.cairn.apiprotos.etcdserverpb.TxnResponse;
import io.cairn.apiprotos.etcdserverpb.WatchCreateRequest;
import io.cairn.apiprotos.etcdserverpb.WatchGrpc;
import io.cairn.apiprotos.etcdserverpb.WatchRequest;
import io.cairn.apiprotos.etcdserverpb.WatchResponse;
import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** One kind of object, with the requests that a Kubernetes API server makes for it. */
final class KubernetesResource {
  private static final int NAMESPACES = 200;
  private static final int PAGE_KEYS = 2_000;
  private static final int TIMEOUT_SECONDS = 30;
  private static final ByteString COMPRESSIBLE =
      ByteString.copyFromUtf8(
          "\"f:metadata\":{\"f:labels\":{\".\":{},\"f:app\":{}},\"f:ownerReferences\":{}},"
              .repeat(100));

  /**
   * The sizes of a kind of object.
   *
   * @param podsPerObject how many pods a cluster has for each such object
   * @param writeShare its share of all writes
   * @param randomShare the share of a value that does not compress
   */
  record Shape(
      String name,
      int podsPerObject,
      double writeShare,
      int bytesMin,
      int bytesMax,
      double randomShare) {}

  /** An object. Its lock is held during an update, so a conflict is a fault of the server. */
  private static final class Stored {
    final ByteString key;
    long revision;

    Stored(String key) {
      this.key = ByteString.copyFromUtf8(key);
    }
  }

  final Shape shape;
  private final Channel channel;
  private final ByteString first;
  private final ByteString end;
  private final List<Stored> objects;

  KubernetesResource(Shape shape, int pods, Channel channel) {
    this.shape = shape;
    this.channel = channel;
    String path = "/registry/" + shape.name();
    first = ByteString.copyFromUtf8(path + "/");
    end = ByteString.copyFromUtf8(path + "0");
    objects =
        IntStream.range(0, Math.ceilDiv(pods, shape.podsPerObject()))
            .mapToObj(i ->
                new Stored(
                    String.format(
                        Locale.ROOT,
                        "%s/space-%03d/deployment-5f6b8c4d97-%07d",
                        path,
                        i % NAMESPACES,
                        i)))
            .toList();
  }

  int size() {
    return objects.size();
  }

  /**
   * Creates or updates an object on the condition that it is unchanged. The value begins with
   * {@code dueNanos}.
   */
  void write(int index, long dueNanos) throws IOException {
    Stored object = objects.get(index);
    var put = PutRequest.newBuilder().setKey(object.key).setValue(value(dueNanos));
    var get = RangeRequest.newBuilder().setKey(object.key);
    synchronized (object) {
      TxnResponse response =
          kv().txn(
                  TxnRequest.newBuilder()
                      .addCompare(
                          Compare.newBuilder()
                              .setKey(object.key)
                              .setTarget(Compare.CompareTarget.MOD)
                              .setModRevision(object.revision))
                      .addSuccess(RequestOp.newBuilder().setRequestPut(put))
                      .addFailure(RequestOp.newBuilder().setRequestRange(get))
                      .build());
      if (!response.getSucceeded()) {
        throw new IOException(
            "the only writer of " + object.key.toStringUtf8() + " has a conflict");
      }
      object.revision = response.getHeader().getRevision();
    }
  }

  private ByteString value(long dueNanos) {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    ByteBuffer value =
        ByteBuffer.allocate(random.nextInt(shape.bytesMin(), shape.bytesMax())).putLong(dueNanos);
    while (value.position() + Long.BYTES <= value.capacity() * shape.randomShare()) {
      value.putLong(random.nextLong());
    }
    COMPRESSIBLE.substring(0, value.remaining()).copyTo(value);
    return UnsafeByteOperations.unsafeWrap(value.array());
  }

  /** Reads a random object, and returns the store's revision. */
  long get() {
    ByteString key = objects.get(ThreadLocalRandom.current().nextInt(size())).key;
    return kv().range(RangeRequest.newBuilder().setKey(key).build()).getHeader().getRevision();
  }

  /** Reads all objects in pages of one revision. */
  void list() throws IOException {
    var request = RangeRequest.newBuilder().setKey(first).setRangeEnd(end).setLimit(PAGE_KEYS);
    RangeResponse page = kv().range(request.build());
    request.setRevision(page.getHeader().getRevision());
    int count = page.getKvsCount();
    while (page.getMore()) {
      request.setKey(page.getKvsList().getLast().getKey().concat(ByteString.copyFromUtf8("\0")));
      page = kv().range(request.build());
      count += page.getKvsCount();
    }
    if (count != size()) {
      throw new IOException("a list has " + count + " of " + size() + " " + shape.name());
    }
  }

  void compact(long revision) {
    var _ = kv().compact(CompactionRequest.newBuilder().setRevision(revision).build());
  }

  /** Watches all later changes, with previous values, until the channel is closed. */
  void watch(StreamObserver<WatchResponse> responses) {
    var create =
        WatchCreateRequest.newBuilder()
            .setKey(first)
            .setRangeEnd(end)
            .setPrevKv(true)
            .setStartRevision(get() + 1);
    WatchGrpc.newStub(channel)
        .watch(responses)
        .onNext(WatchRequest.newBuilder().setCreateRequest(create).build());
  }

  private KVGrpc.KVBlockingStub kv() {
    return KVGrpc.newBlockingStub(channel).withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }
}
