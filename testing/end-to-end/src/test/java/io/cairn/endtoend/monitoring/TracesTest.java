// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.cairn.apiprotos.etcdserverpb.KVGrpc;
import io.cairn.apiprotos.etcdserverpb.LeaseGrantRequest;
import io.cairn.apiprotos.etcdserverpb.LeaseGrpc;
import io.cairn.apiprotos.etcdserverpb.LeaseKeepAliveRequest;
import io.cairn.apiprotos.etcdserverpb.LeaseRevokeRequest;
import io.cairn.apiprotos.etcdserverpb.PutRequest;
import io.cairn.apiprotos.etcdserverpb.RangeRequest;
import io.cairn.apiprotos.etcdserverpb.RequestOp;
import io.cairn.apiprotos.etcdserverpb.TxnRequest;
import io.cairn.apiprotos.etcdserverpb.WatchCreateRequest;
import io.cairn.apiprotos.etcdserverpb.WatchGrpc;
import io.cairn.apiprotos.etcdserverpb.WatchRequest;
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
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Traces a request from the client through a follower to the leader. */
@Tag("slow")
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

  /** OpenTelemetry reads system properties in the same way as variables. */
  @Test
  void tracesHaveEtcdsSpansAndObeyTheVariables() throws Exception {
    Map<String, String> variables =
        Map.of(
            "otel.exporter.otlp.headers",
            "token=Basic%20a+b==",
            "otel.resource.attributes",
            "region=east,service.name=overridden",
            "otel.bsp.max.queue.size",
            "secret");
    variables.forEach(System::setProperty);
    try (TraceCollector collector = new TraceCollector();
        EmbeddedServer server =
            EmbeddedServer.start(
                "--data-dir=" + folder.resolve("data"),
                "--backend=memory",
                "--log-outputs=" + folder.resolve("log"),
                "--enable-distributed-tracing",
                "--distributed-tracing-sampling-rate=1000000",
                "--distributed-tracing-address=" + collector.address())) {
      ManagedChannel channel =
          NettyChannelBuilder.forTarget(server.clientUrl().getAuthority()).usePlaintext().build();
      try {
        callEachKind(channel);

        List<String> names =
            List.of(
                "lease_grant",
                "lease_renew",
                "lease_revoke",
                "range_streaming",
                "txn",
                "watch",
                "etcdserverpb.KV/Txn");
        Eventually.holds(
            "all spans",
            Duration.ofSeconds(30),
            () -> collector.spans().stream().map(Span::name).toList().containsAll(names));
      } finally {
        channel.shutdownNow();
      }
      List<Span> spans = collector.spans();
      assertThat(named(spans, "txn").encoded())
          .contains("the-key", "east")
          .doesNotContain("overridden");
      assertThat(named(spans, "watch").encoded()).contains("the-key");
      assertThat(named(spans, "etcdserverpb.KV/Txn").encoded())
          .contains("rpc.system.name", "rpc.response.status_code");
      assertThat(collector.headers.getFirst()).contains("token=Basic a+b==");
      assertThat(folder.resolve("log"))
          .content()
          .contains("OTEL_BSP_MAX_QUEUE_SIZE")
          .doesNotContain("secret");
    } finally {
      variables.keySet().forEach(System::clearProperty);
    }
  }

  private static void callEachKind(ManagedChannel channel) throws Exception {
    ByteString key = ByteString.copyFromUtf8("the-key");
    var leases = LeaseGrpc.newBlockingV2Stub(channel);
    var _ = leases.leaseGrant(LeaseGrantRequest.newBuilder().setID(7).setTTL(600).build());
    leases.leaseKeepAlive().write(LeaseKeepAliveRequest.newBuilder().setID(7).build());
    var _ = leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(7).build());
    var kv = KVGrpc.newBlockingStub(channel);
    var put = RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(key));
    var _ = kv.txn(TxnRequest.newBuilder().addSuccess(put).build());
    var _ = kv.rangeStream(RangeRequest.newBuilder().setKey(key).build()).next();
    var create = WatchCreateRequest.newBuilder().setKey(key);
    WatchGrpc.newBlockingV2Stub(channel)
        .watch()
        .write(WatchRequest.newBuilder().setCreateRequest(create).build());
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
