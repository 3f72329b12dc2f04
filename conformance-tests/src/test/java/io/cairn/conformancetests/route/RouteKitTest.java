// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.conformancetests.WrongPlugins;
import io.cairn.conformancetests.report.Catalogue;
import io.cairn.conformancetests.report.Outcome;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.metrics.MetricSource;
import io.cairn.spi.route.Route;
import io.cairn.spi.route.RouteContext;
import io.cairn.spi.route.RouteRequest;
import io.cairn.spi.route.RouteResponse;
import io.cairn.spi.route.Routes;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.KeyRange;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The kit passes a correct route, and reports the rule that a faulty one breaks. */
final class RouteKitTest extends WrongPlugins {
  private static final Route CORRECT = route((_, context) -> list(context, context.caller()));

  @Override
  protected Catalogue catalogue() {
    return RouteRules.CATALOGUE;
  }

  @Test
  void correctRoutePasses() {
    assertThat(broken(CORRECT)).isEmpty();
  }

  @Test
  void duplicateBreaksR1() {
    assertThat(broken(CORRECT, CORRECT)).containsExactly("R1");
  }

  @Test
  void uncheckedParameterBreaksR2() {
    assertThat(
            broken(route((request, _) -> RouteResponse.text(request.parameter("q").orElseThrow()))))
        .containsExactly("R2");
    assertThat(
            broken(
                route((request, _) ->
                    RouteResponse.text("").withHeader("Q", request.parameter("q").orElse("")))))
        .containsExactly("R2");
  }

  @Test
  void uncheckedParameterThatTheExampleLacksBreaksR2() {
    assertThat(
            broken(
                route((request, _) ->
                    RouteResponse.text("" + request.parameter("max").map(Long::parseLong)))))
        .containsExactly("R2");
  }

  @Test
  void callingAsTheProcessBreaksR3() {
    assertThat(broken(route((_, context) -> list(context, Caller.LOCAL)))).containsExactly("R3");
  }

  @Test
  void callingAsTheProcessLaterBreaksR3() {
    assertThat(
            broken(
                route((_, context) -> {
                  var _ = list(context, context.caller());
                  return list(context, Caller.LOCAL);
                })))
        .containsExactly("R3");
  }

  @Test
  void sharingTheCallerBetweenRequestsBreaksR3() {
    Caller[] shared = {Caller.LOCAL};
    assertThat(
            broken(
                route((_, context) -> {
                  shared[0] = context.caller();
                  var _ = list(context, shared[0]);
                  return list(context, shared[0]);
                })))
        .containsExactly("R3");
  }

  @Test
  void deletingInAGetBreaksR3() {
    var all = new DeleteRequest(KeyRange.ALL, false);

    assertThat(
            broken(
                route((_, context) ->
                    RouteResponse.text(
                        "" + context.await(context.store().kv().delete(context.caller(), all))))))
        .containsExactly("R3");
  }

  @Test
  void hyphenInAMetricBreaksP9() {
    record Measured(List<Route> list) implements Routes, MetricSource {
      @Override
      public void collect(MetricSink sink) {
        sink.gauge("my-route", "").add(1);
      }
    }

    assertThat(broken(new Measured(List.of(CORRECT)))).containsExactly("P9");
  }

  private static RouteResponse list(RouteContext context, Caller caller)
      throws InterruptedException {
    return RouteResponse.text(context.await(context.store().lease().list(caller)).toString());
  }

  private static Route route(Route.Handler<RouteRequest, RouteResponse> handler) {
    return new Route.Http("GET", "/", handler);
  }

  private static List<String> broken(Route... routes) {
    return broken(Routes.of(routes));
  }

  private static List<String> broken(Routes routes) {
    var example = new RouteRequest("", Map.of("q", List.of("1")), Map.of(), Bytes.EMPTY);
    RouteFixture fixture = () -> new RouteFixture.Subject(routes, Map.of("GET /", example));
    return new RouteKit()
        .examine("test", fixture).resultsWith(Outcome.FAILED).stream()
            .map(result -> result.rule().id())
            .toList();
  }
}
