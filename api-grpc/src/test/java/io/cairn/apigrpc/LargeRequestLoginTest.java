// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.cairn.apiprotos.etcdserverpb.KVGrpc;
import io.cairn.apiprotos.etcdserverpb.PutRequest;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.transport.TransportOptions;
import io.grpc.Status;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The server authenticates a client before it reads a large request. Small requests skip this early
 * check.
 */
@ParameterizedClass
@EnumSource(Http2Server.class)
final class LargeRequestLoginTest {
  private static final int LARGE = 1_000_000;

  private final ScriptedStore store = new ScriptedStore();
  @AutoClose private final TransportFixture fixture;

  LargeRequestLoginTest(Http2Server server) {
    fixture = new TransportFixture(server);
  }

  @BeforeEach
  void start() throws IOException {
    store.login = _ -> CompletableFuture.failedFuture(new StoreException(new Reason.UserEmpty()));
    fixture.start(store, TransportOptions.DEFAULT);
  }

  @Test
  void onlyTheLargeRequestOfAnUnknownClientIsRefusedByTheTransport() {
    KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(fixture.channel());

    TransportFixture.assertFails(
        () -> kv.put(put(LARGE)), Status.Code.INVALID_ARGUMENT, "etcdserver: user name is empty");

    assertThat(store.asked).isEmpty();
    assertThat(kv.put(put(60_000)).hasHeader()).isTrue();
  }

  @Test
  void minimalStagesCarryResultsAndRefusals() {
    store.login = _ -> CompletableFuture.completedStage(true);
    store.put = (_, _) -> CompletableFuture.failedStage(new StoreException(new Reason.NoLeader()));

    TransportFixture.assertFails(
        () -> KVGrpc.newBlockingStub(fixture.channel()).put(put(LARGE)),
        Status.Code.UNAVAILABLE,
        "etcdserver: no leader");
  }

  @Test
  void refusalNeedsOnlyTheLengthOfTheRequest() throws IOException {
    try (RawStream call = new RawStream(fixture.address(), "/etcdserverpb.KV/Put")) {
      call.send(ByteBuffer.allocate(5).put((byte) 0).putInt(LARGE).array());

      call.awaitHeaders();
    }

    assertThat(store.asked).isEmpty();
  }

  @Test
  void requestIsServedAfterALoginCheckThatTakesTime() throws Exception {
    CompletableFuture<Boolean> checking = new CompletableFuture<>();
    CompletableFuture<Boolean> checked = new CompletableFuture<>();
    store.login =
        _ -> {
          checking.complete(true);
          return checked;
        };
    var response = KVGrpc.newFutureStub(fixture.channel()).put(put(LARGE));
    checking.get(1, TimeUnit.MINUTES);

    checked.complete(true);

    assertThat(response.get(1, TimeUnit.MINUTES).hasHeader()).isTrue();
  }

  private static PutRequest put(int bytes) {
    return PutRequest.newBuilder().setValue(ByteString.copyFrom(new byte[bytes])).build();
  }
}
