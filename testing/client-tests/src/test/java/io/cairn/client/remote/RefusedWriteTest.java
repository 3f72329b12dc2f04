// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.apigrpc.call.StatusMapping;
import io.cairn.client.CairnClient;
import io.cairn.client.OutcomeUnknownException;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Reason;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Which of a member's errors let the client send a write again. */
final class RefusedWriteTest {
  static final List<Reason> AFTER_EXECUTION =
      List.of(
          new Reason.ResponsesExhausted(),
          new Reason.ClientMemoryExhausted(),
          new Reason.NoSpace(),
          new Reason.Stopped());

  /** The member fails one call for each of these, and accepts all further calls. */
  private final Queue<Reason> errors = new ConcurrentLinkedQueue<>();

  private Server member;
  private CairnClient cairn;

  @BeforeEach
  void start() throws IOException {
    ServerCallHandler<Bytes, Bytes> handler = (call, _) -> respond(call, errors.poll());
    member =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(
                ServerServiceDefinition.builder("etcdserverpb.KV")
                    .addMethod(Rpc.write("KV/Put").method(), handler)
                    .addMethod(Rpc.read("KV/Range").method(), handler)
                    .build())
            .build()
            .start();
    cairn =
        CairnClient.builder()
            .endpoints("127.0.0.1:" + member.getPort())
            .timeout(Duration.ofMinutes(1))
            .connect();
  }

  @AfterEach
  void stop() throws InterruptedException {
    cairn.close();
    member.shutdownNow().awaitTermination();
  }

  @ParameterizedTest
  @FieldSource("AFTER_EXECUTION")
  void errorThatCanFollowExecutionLeavesTheOutcomeUnknown(Reason error) {
    errors.add(error);

    assertThatThrownBy(() -> cairn.put("k", "v")).isInstanceOf(OutcomeUnknownException.class);
  }

  @Test
  void writeIsRepeatedAfterErrorsThatPrecedeExecution() {
    errors.addAll(List.of(new Reason.TooManyRequests(), new Reason.NoLeader()));

    cairn.put("k", "v");

    assertThat(errors).isEmpty();
  }

  @Test
  void readIsRepeatedWhileTheMemberLacksMemory() {
    errors.addAll(List.of(new Reason.ResponsesExhausted(), new Reason.ClientMemoryExhausted()));

    assertThat(cairn.get("k")).isEmpty();
  }

  private static ServerCall.Listener<Bytes> respond(
      ServerCall<Bytes, Bytes> call, @Nullable Reason error) {
    if (error == null) {
      call.sendHeaders(new Metadata());
      call.sendMessage(Bytes.EMPTY);
    }
    call.close(error == null ? Status.OK : StatusMapping.of(error), new Metadata());
    return new ServerCall.Listener<>() {};
  }
}
