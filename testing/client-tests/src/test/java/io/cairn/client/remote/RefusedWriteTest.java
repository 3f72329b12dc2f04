// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Empty;
import io.cairn.apigrpc.call.StatusMapping;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.OutcomeUnknownException;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.Refusal;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.ProtoUtils;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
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
  private final Queue<Status> errors = new ConcurrentLinkedQueue<>();

  private final CompletableFuture<Void> deletionArrived = new CompletableFuture<>();
  private final CompletableFuture<Void> deletionCancelled = new CompletableFuture<>();
  private Server member;
  private CairnClient cairn;

  @BeforeEach
  void start() throws IOException {

    member =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(
                ServerServiceDefinition.builder("etcdserverpb.KV")
                    .addMethod(method("KV/Put"), (call, _) -> respond(call))
                    .addMethod(method("KV/DeleteRange"), (_, _) -> hold())
                    .addMethod(method("KV/Range"), (call, _) -> respond(call))
                    .build())
            // With a member list that is refused, the probes read no key and take none of the
            // errors.
            .addService(
                ServerServiceDefinition.builder("etcdserverpb.Cluster")
                    .addMethod(
                        method("Cluster/MemberList"),
                        (call, _) -> {
                          call.close(
                              StatusMapping.of(new Reason.PermissionDenied()), new Metadata());
                          return new ServerCall.Listener<>() {};
                        })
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
    refuse(error);

    assertThatThrownBy(() -> cairn.put("k", "v")).isInstanceOf(OutcomeUnknownException.class);
  }

  @Test
  void writeIsRepeatedAfterErrorsThatPrecedeExecution() {
    refuse(new Reason.TooManyRequests(), new Reason.NoLeader());
    errors.add(Status.FAILED_PRECONDITION.withDescription("etcdserver: not capable"));

    cairn.put("k", "v");

    assertThat(errors).isEmpty();
  }

  @Test
  @Tag("slow")
  void readIsRepeatedWhileTheMemberIsOverloaded() {
    refuse(
        new Reason.ResponsesExhausted(),
        new Reason.ClientMemoryExhausted(),
        new Reason.Refused(Refusal.RESOURCE_EXHAUSTED, "rate limit"));

    assertThat(cairn.get("k")).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void unrecognizedErrorNeverRepeatsAWriteThatWasSent(Status.Code code) {
    errors.add(code.toStatus().withDescription("upstream reset"));

    assertThatThrownBy(() -> cairn.put("k", "v")).isInstanceOf(CairnException.class);
  }

  @Test
  void memberLearnsThatAWriteIsCancelled() {
    var deletion = cairn.async().delete("k");
    deletionArrived.join();

    deletion.cancel(true);

    assertThat(deletionCancelled).as("before its deadline").succeedsWithin(Duration.ofSeconds(45));
  }

  private ServerCall.Listener<Empty> hold() {
    deletionArrived.complete(null);
    return new ServerCall.Listener<>() {
      @Override
      public void onCancel() {
        deletionCancelled.complete(null);
      }
    };
  }

  private void refuse(Reason... reasons) {
    Stream.of(reasons).map(StatusMapping::of).forEach(errors::add);
  }

  private static MethodDescriptor<Empty, Empty> method(String name) {
    var empty = ProtoUtils.marshaller(Empty.getDefaultInstance());
    return MethodDescriptor.newBuilder(empty, empty)
        .setType(MethodDescriptor.MethodType.UNARY)
        .setFullMethodName("etcdserverpb." + name)
        .build();
  }

  private ServerCall.Listener<Empty> respond(ServerCall<Empty, Empty> call) {
    Status error = errors.poll();
    if (error == null) {
      call.sendHeaders(new Metadata());
      call.sendMessage(Empty.getDefaultInstance());
    }
    call.close(error == null ? Status.OK : error, new Metadata());
    return new ServerCall.Listener<>() {};
  }
}
