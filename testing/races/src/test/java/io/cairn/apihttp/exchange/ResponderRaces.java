// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.exchange;

import static io.cairn.races.Threads.awaitIdle;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.apihttp.monitoring.MetricsEndpoint;
import io.cairn.races.RaceTest;
import io.cairn.races.SingleMethod;
import io.cairn.races.Threads;
import io.cairn.spi.metrics.MetricRegistry;
import io.netty.channel.EventLoop;
import io.netty.channel.local.LocalChannel;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import java.util.ArrayList;
import java.util.List;

final class ResponderRaces {
  private final HttpRequest request =
      new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/");
  private final List<String> sent = new ArrayList<>();

  @RaceTest(
      schedules = 30,
      lanes = {"json", "metrics"})
  void pagesFromLanesAreSentOnceOnTheEventLoop(Threads threads) {
    EventLoop loop = threads.eventLoop();
    JsonRenderer json = new JsonRenderer(threads);
    MetricsEndpoint metrics = new MetricsEndpoint(new MetricRegistry(), threads, Threads.LOG);
    HttpResponder page = responder(loop, "page");
    HttpResponder scrape = responder(loop, "scrape");
    HttpResponder abandoned = responder(loop, "abandoned");

    loop.execute(() -> {
      json.send(1 << 20, page, EmptyHttpHeaders.INSTANCE, () -> "{}");
      var _ = metrics.begin(request, scrape, false);
      var _ = metrics.begin(request, abandoned, false);
      abandoned.release();
    });
    awaitIdle();

    assertThat(sent).containsExactlyInAnyOrder("page", "scrape");
  }

  private HttpResponder responder(EventLoop loop, String name) {
    LocalChannel channel = new LocalChannel();
    var _ = loop.register(channel);
    ResponseSink sink =
        SingleMethod.of(
            ResponseSink.class, "send", () -> sent.add(loop.inEventLoop() ? name : "off the loop"));
    return new HttpResponder(channel, request, sink, EmptyHttpHeaders.INSTANCE, Threads.LOG);
  }
}
