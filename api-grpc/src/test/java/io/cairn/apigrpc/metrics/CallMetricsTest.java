// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.apigrpc.EmbeddedClient;
import io.cairn.apigrpc.GrpcConnection;
import io.cairn.apigrpc.TransportFixture;
import io.cairn.apigrpc.call.CallEnvironment;
import io.cairn.apigrpc.call.LoopQueue;
import io.cairn.apigrpc.call.MethodTable;
import io.cairn.apigrpc.call.RequestReader;
import io.cairn.apigrpc.memory.RequestMemoryLimiter;
import io.cairn.apigrpc.memory.ResponseMemoryLimiter;
import io.cairn.apigrpc.memory.WatchMemoryLimiter;
import io.cairn.apigrpc.service.ServiceBuilder;
import io.cairn.apigrpc.wire.Reply;
import io.cairn.http2.Http2Handler;
import io.cairn.http2.Http2Options;
import io.cairn.spi.tracing.RequestTracer;
import io.cairn.virtualtime.Scrape;
import io.grpc.ServerServiceDefinition;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.util.concurrent.Ticker;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the status codes under which calls are counted. */
final class CallMetricsTest {
  private final CallMetrics metrics = new CallMetrics(false);

  /**
   * Alerts count exceeded deadlines but not cancellations. A deadline expires slightly earlier on
   * the client than on the server, and the client then cancels the call.
   */
  @ParameterizedTest
  @CsvSource({"0, Canceled", "900, Canceled", "995, DeadlineExceeded", "1000, DeadlineExceeded"})
  void exceededDeadlineIsNotCountedAsACancellation(long cancelledAtMillis, String code) {
    try (EmbeddedClient client = new EmbeddedClient(this::connection)) {
      client.headers(
          1,
          new DefaultHttp2Headers()
              .method("POST")
              .path("/Test/Put")
              .set("content-type", "application/grpc")
              .set("grpc-timeout", "1S"));
      client.data(1, new byte[5], true);

      client.passMillis(cancelledAtMillis);
      client.cancel(1);

      assertThat(codes()).containsExactly(code);
    }
  }

  private ChannelHandler connection(Channel channel) {
    new LoopQueue(channel.eventLoop()).bind();
    CallEnvironment environment =
        new CallEnvironment(
            new TransportFixture().log(),
            1 << 20,
            new RequestMemoryLimiter(1 << 20, 10_000),
            new ResponseMemoryLimiter(1 << 20, 10_000),
            new WatchMemoryLimiter(1 << 20, Ticker.systemTicker()),
            metrics,
            RequestTracer.OFF);
    ServerServiceDefinition service =
        new ServiceBuilder("Test", environment)
            .unary("Put", bytes -> bytes, (_, _) -> new CompletableFuture<>(), _ -> new Reply(0))
            .build();
    return new Http2Handler(
        new Http2Options(100, RequestReader.WINDOW_BYTES, 0, 0, 0),
        new GrpcConnection(channel, new MethodTable(List.of(service)), environment));
  }

  /** Returns the status codes of the completed puts. */
  private List<String> codes() {
    return Scrape.of(metrics).samples().stream()
        .filter(each -> each.type().equals("counter") && each.value() > 0)
        .filter(each -> each.name().equals("grpc_server_handled_total"))
        .map(Scrape.Sample::labels)
        .filter(labels -> labels.contains("Put"))
        .map(labels -> labels.get(labels.indexOf("grpc_code") + 1))
        .toList();
  }
}
