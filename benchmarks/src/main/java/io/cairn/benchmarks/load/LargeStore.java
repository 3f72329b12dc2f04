// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks.load;

import com.google.protobuf.ByteString;
import io.cairn.apiprotos.etcdserverpb.CompactionRequest;
import io.cairn.apiprotos.etcdserverpb.DeleteRangeRequest;
import io.cairn.apiprotos.etcdserverpb.KVGrpc;
import io.cairn.apiprotos.etcdserverpb.PutRequest;
import io.cairn.apiprotos.etcdserverpb.RangeRequest;
import io.cairn.apiprotos.etcdserverpb.RangeResponse;
import io.cairn.apiprotos.etcdserverpb.RequestOp;
import io.cairn.apiprotos.etcdserverpb.TxnRequest;
import io.cairn.apiprotos.etcdserverpb.WatchCreateRequest;
import io.cairn.apiprotos.etcdserverpb.WatchGrpc;
import io.cairn.apiprotos.etcdserverpb.WatchRequest;
import io.cairn.apiprotos.etcdserverpb.WatchResponse;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;

/**
 * The client of a store with 20 kinds of objects. A value has 2 to 20 kB. A failed request throws
 * {@link io.grpc.StatusRuntimeException}.
 */
public final class LargeStore implements AutoCloseable {
  private static final int KINDS = 20;
  private static final int VALUE_BYTES_MIN = 2000;
  private static final int VALUE_BYTES_MAX = 20_000;
  private static final int PAGE_KEYS = 500;
  private static final long TIMEOUT_MINUTES = 10;

  private final ManagedChannel channel;
  private final SplittableRandom random = new SplittableRandom(1);
  private final int keysPerKind;
  private final int randomPercent;
  private long revision;

  /**
   * Connects to a store that will hold about this many megabytes of values.
   *
   * @param randomPercent the share of each value that does not compress
   */
  public LargeStore(InetSocketAddress endpoint, int megabytes, int randomPercent) {
    this.randomPercent = randomPercent;
    keysPerKind = (int) (megabytes * 2_000_000L / (VALUE_BYTES_MIN + VALUE_BYTES_MAX) / KINDS);
    channel =
        NettyChannelBuilder.forAddress(endpoint)
            .usePlaintext()
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .build();
  }

  /** Creates all objects, makes a quarter as many updates, and compacts. */
  public void fillAndAge() {
    for (int i = 0; i < keysPerKind; i++) {
      int number = i;
      putEachKind(() -> number);
    }
    update(keysPerKind / 4);
    compact();
  }

  /** Writes revisions that each update one object of each kind. */
  public void update(int revisions) {
    for (int i = 0; i < revisions; i++) {
      putEachKind(() -> random.nextInt(keysPerKind));
    }
  }

  /** Reads all objects in pages, at a past revision, and returns their number. */
  public long list() {
    var request =
        RangeRequest.newBuilder()
            .setKey(prefix(0))
            .setRangeEnd(prefix(KINDS))
            .setLimit(PAGE_KEYS)
            .setRevision(revision);
    update(1);
    long keys = 0;
    while (true) {
      RangeResponse page = kv().range(request.build());
      keys += page.getKvsCount();
      if (!page.getMore()) {
        return keys;
      }
      request.setKey(page.getKvsList().getLast().getKey().concat(ByteString.copyFromUtf8("\0")));
    }
  }

  /**
   * Lets one watcher of each kind catch up on the last updates, and returns the number of events.
   */
  public int resumeWatchers(int revisions) {
    List<CatchingUp> watchers = new ArrayList<>();
    for (int kind = 0; kind < KINDS; kind++) {
      var create =
          WatchCreateRequest.newBuilder()
              .setKey(prefix(kind))
              .setRangeEnd(prefix(kind + 1))
              .setStartRevision(revision - revisions + 1);
      watchers.add(new CatchingUp(revisions, create.build()));
    }
    return watchers.stream().mapToInt(CatchingUp::await).sum();
  }

  /** Deletes half of the kinds, whose records lie among all others, and compacts. */
  public void deleteHalf() {
    var request = DeleteRangeRequest.newBuilder().setKey(prefix(0)).setRangeEnd(prefix(KINDS / 2));
    revision = kv().deleteRange(request.build()).getHeader().getRevision();
    compact();
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }

  private void putEachKind(IntSupplier numbers) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (int kind = 0; kind < KINDS; kind++) {
      int size = random.nextInt(VALUE_BYTES_MIN, VALUE_BYTES_MAX);
      byte[] randomPart = new byte[size * randomPercent / 100];
      random.nextBytes(randomPart);
      // The order of keys is unrelated to the order in which they were written.
      String name = Integer.toHexString(Integer.reverse(numbers.getAsInt()));
      var put =
          PutRequest.newBuilder()
              .setKey(prefix(kind).concat(ByteString.copyFromUtf8(name)))
              .setValue(ByteString.copyFrom(Arrays.copyOf(randomPart, size)));
      txn.addSuccess(RequestOp.newBuilder().setRequestPut(put));
    }
    revision = kv().txn(txn.build()).getHeader().getRevision();
  }

  private void compact() {
    var _ =
        kv().compact(
                CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build());
  }

  private KVGrpc.KVBlockingStub kv() {
    return KVGrpc.newBlockingStub(channel).withDeadlineAfter(TIMEOUT_MINUTES, TimeUnit.MINUTES);
  }

  private static ByteString prefix(int kind) {
    return ByteString.copyFromUtf8("/registry/" + (char) ('a' + kind) + "/");
  }

  /** A watcher on a stream of its own. */
  private final class CatchingUp implements StreamObserver<WatchResponse> {
    private final CompletableFuture<Integer> caughtUp = new CompletableFuture<>();
    private final int expected;
    private final StreamObserver<WatchRequest> requests;
    private int events;

    CatchingUp(int expected, WatchCreateRequest create) {
      this.expected = expected;
      requests =
          WatchGrpc.newStub(channel)
              .withDeadlineAfter(TIMEOUT_MINUTES, TimeUnit.MINUTES)
              .watch(this);
      requests.onNext(WatchRequest.newBuilder().setCreateRequest(create).build());
    }

    int await() {
      int received = caughtUp.join();
      requests.onError(new CancellationException("the watcher has caught up"));
      return received;
    }

    @Override
    public void onNext(WatchResponse response) {
      events += response.getEventsCount();
      if (events >= expected) {
        caughtUp.complete(events);
      } else if (response.getCanceled()) {
        onCompleted();
      }
    }

    @Override
    public void onError(Throwable failure) {
      caughtUp.completeExceptionally(failure);
    }

    @Override
    public void onCompleted() {
      onError(new IOException("the server has ended a watch after " + events + " events"));
    }
  }
}
