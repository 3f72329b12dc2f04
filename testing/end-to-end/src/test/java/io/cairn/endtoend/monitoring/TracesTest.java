// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.cairn.apiprotos.etcdserverpb.KVGrpc;
import io.cairn.apiprotos.etcdserverpb.PutRequest;
import io.cairn.distribution.EmbeddedServer;
import io.cairn.endtoend.Eventually;
import io.cairn.endtoend.monitoring.TraceCollector.Span;
import io.cairn.spi.store.Caller;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Traces a request from the client through a follower to the leader. */
final class TracesTest {
  private static final String TRACE = "0af7651916cd43dd8448eb211c80319c";
  private static final String OTHER_TRACE = "0af7651916cd43dd8448eb211c80319d";
  private static final String CLIENT = "b7ad6b7169203331";

  @TempDir Path folder;

  @Test
  void writeThroughAFollowerIsOneTrace() throws Exception {
    try (TraceCollector collector = new TraceCollector();
        TestCluster cluster =
            TestCluster.start(
                folder,
                "--enable-distributed-tracing",
                "--distributed-tracing-address=" + collector.address())) {
      EmbeddedServer follower =
          cluster.members().stream().filter(TracesTest::follows).findFirst().orElseThrow();

      put(follower, "00-" + OTHER_TRACE + "-" + CLIENT + "-00");
      put(follower, "00-" + TRACE + "-" + CLIENT + "-01");

      Eventually.holds(
          "the whole trace", Duration.ofSeconds(30), () -> collector.spansOf(TRACE).size() == 3);
      List<Span> spans = collector.spansOf(TRACE);
      Span call = named(spans, "etcdserverpb.KV/Put");
      Span work = named(spans, "put");
      assertThat(call.parent()).isEqualTo(CLIENT);
      assertThat(work.parent()).isEqualTo(call.id());
      assertThat(named(spans, "raft proposal").parent()).isEqualTo(work.id());
      assertThat(collector.spansOf(OTHER_TRACE)).isEmpty(); // Its client does not want it traced.
    }
  }

  private static Span named(List<Span> spans, String name) {
    return spans.stream().filter(span -> span.name().equals(name)).findFirst().orElseThrow();
  }

  private static boolean follows(EmbeddedServer member) {
    var status = member.store().maintenance().status(Caller.LOCAL).toCompletableFuture().join();
    return status.leader() != 0 && status.leader() != status.header().memberId();
  }

  private static void put(EmbeddedServer member, String traceParent) throws InterruptedException {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("traceparent", Metadata.ASCII_STRING_MARSHALLER), traceParent);
    URI url = member.clientUrl();
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(url.getHost(), url.getPort()).usePlaintext().build();
    try {
      var _ =
          KVGrpc.newBlockingStub(channel)
              .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
              .put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build());
    } finally {
      channel.shutdownNow().awaitTermination(10, TimeUnit.SECONDS);
    }
  }
}
