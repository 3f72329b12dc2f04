// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.cairn.apiprotos.etcdserverpb.KVGrpc;
import io.cairn.apiprotos.etcdserverpb.PutRequest;
import io.cairn.apiprotos.etcdserverpb.RangeRequest;
import io.cairn.apiprotos.etcdserverpb.WatchGrpc;
import io.cairn.spi.memory.MemoryAccount;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.transport.TransportOptions;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The buffers and streams of grpc-java are charged to their connection. */
final class GrpcJavaMemoryTest {
  private static final int CAPACITY = 4 << 20;
  private static final String PUT = "/etcdserverpb.KV/Put";

  /**
   * Silences the log for streams that these tests break. The reference keeps the logger and its
   * level from being garbage collected.
   */
  private static final Logger NETTY = Logger.getLogger("io.grpc.netty.NettyServerHandler");

  static {
    NETTY.setLevel(Level.SEVERE);
  }

  private final ScriptedStore store = new ScriptedStore();
  private final TransportFixture fixture = new TransportFixture(Http2Server.GRPC_JAVA, CAPACITY);

  @BeforeEach
  void start() throws IOException {
    fixture.start(store, TransportOptions.DEFAULT);
  }

  @AfterEach
  void nothingStaysCharged() {
    fixture.close();
    assertThat(fixture.memory.usedBytes()).isZero();
  }

  @Test
  void unfinishedMessageIsCharged() throws Exception {
    try (RawStream call = new RawStream(fixture.address(), PUT)) {
      call.send(ByteBuffer.allocate(700_000).put((byte) 0).putInt(1_000_000).array());
      var _ = call.window();

      assertThat(fixture.memory.usedBytes()).isGreaterThan(700_000);
    }
  }

  @Test
  void unfinishedHeaderBlockIsCharged() throws Exception {
    try (RawStream call = new RawStream(fixture.address(), PUT)) {
      CompletableFuture<Long> charged = whenUsed(bytes -> bytes > 0);
      fixture.memory.setCapacity(1 << 20); // The listener then reports steps of 64 KiB.

      for (int i = 0; i < 5; i++) {
        int type = i == 0 ? 1 : 9;
        call.sendRaw(
            ByteBuffer.allocate(9 + 16_000)
                .putInt(16_000 << 8 | type)
                .put((byte) 0)
                .putInt(3)
                .array());
      }

      assertThat(charged).succeedsWithin(1, TimeUnit.MINUTES);
    }
  }

  @Test
  void requestsThatHaveBeenServedAreNotCharged() {
    PutRequest put =
        PutRequest.newBuilder().setValue(ByteString.copyFrom(new byte[500_000])).build();

    for (int i = 0; i < 20; i++) {
      assertThat(KVGrpc.newBlockingStub(fixture.channel()).put(put).hasHeader()).isTrue();
    }
  }

  @Test
  void callsThatSendNothingAreRefusedOrCostTheirConnection() {
    assertThat(flood(WatchGrpc.getWatchMethod(), 2_000, false).getCode())
        .isEqualTo(Status.Code.UNAVAILABLE);
  }

  @Test
  void unreadResponsesAreRefusedOrCostTheirConnection() {
    Bytes value = Bytes.of(new byte[60_000]);
    Bytes record = KeyValueFormat.encode(new KeyValue(Bytes.utf8("key"), 2, 2, 1, value, 0));
    store.range =
        (_, _) ->
            ScriptedStore.done(new RangeResult(ScriptedStore.HEADER, List.of(record), false, 1));

    assertThat(flood(KVGrpc.getRangeMethod(), 200, true).getCode())
        .isEqualTo(Status.Code.UNAVAILABLE);
  }

  /**
   * Starts calls that read nothing, and returns the first failure. Also checks that another client
   * is still served.
   */
  @SuppressWarnings("unchecked") // Only ranges are sent.
  private <Q, R> Status flood(MethodDescriptor<Q, R> method, int calls, boolean sends) {
    KVGrpc.KVBlockingStub other = KVGrpc.newBlockingStub(fixture.channel());
    var _ = other.put(PutRequest.getDefaultInstance());
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(fixture.address())
            .usePlaintext()
            .disableRetry()
            .flowControlWindow(MemoryAccount.SPARE_BYTES)
            .build();
    CompletableFuture<Status> failure = new CompletableFuture<>();
    try {
      for (int i = 0; i < calls; i++) {
        ClientCall<Q, R> call = channel.newCall(method, CallOptions.DEFAULT);
        call.start(
            new ClientCall.Listener<>() {
              @Override
              public void onClose(Status status, Metadata trailers) {
                failure.complete(status);
              }
            },
            new Metadata());
        if (sends) {
          call.sendMessage((Q) RangeRequest.getDefaultInstance());
          call.halfClose();
        }
      }
      assertThat(failure).succeedsWithin(1, TimeUnit.MINUTES);
      assertThat(other.put(PutRequest.getDefaultInstance()).hasHeader()).isTrue();
      return failure.resultNow();
    } finally {
      channel.shutdownNow();
    }
  }

  private CompletableFuture<Long> whenUsed(LongPredicate condition) {
    CompletableFuture<Long> reached = new CompletableFuture<>();
    fixture.memory.onChange(bytes -> {
      if (condition.test(bytes)) {
        reached.complete(bytes);
      }
    });
    return reached;
  }
}
