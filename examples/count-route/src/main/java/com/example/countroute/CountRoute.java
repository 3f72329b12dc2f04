// SPDX-License-Identifier: Apache-2.0
package com.example.countroute;

import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.route.Route;
import io.cairn.spi.route.RouteContext;
import io.cairn.spi.route.RoutePlugin;
import io.cairn.spi.route.RouteRequest;
import io.cairn.spi.route.RouteResponse;
import io.cairn.spi.route.Routes;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.store.Refusal;
import java.util.Optional;

/** Serves {@code GET /plugins/count/keys?prefix=...}, the number of keys with a prefix. */
public final class CountRoute implements RoutePlugin {
  @Override
  public PluginDescriptor descriptor() {
    return PluginDescriptor.of(
        "count", PluginDescriptor.Kind.ROUTE, PluginDescriptor.SPI_VERSION, "the number of keys");
  }

  @Override
  public Optional<Routes> create(PluginContext context) {
    return Optional.of(Routes.of(new Route.Http("GET", "/keys", CountRoute::keys)));
  }

  private static RouteResponse keys(RouteRequest request, RouteContext context)
      throws InterruptedException {
    String prefix =
        request
            .parameter("prefix")
            .orElseThrow(() -> Refusal.INVALID_ARGUMENT.because("the parameter prefix is missing"));
    RangeRequest range = RangeRequest.countOf(KeyRange.prefix(Bytes.utf8(prefix)));
    RangeResult found = context.await(context.store().kv().range(context.caller(), range));
    return RouteResponse.json("{\"keys\":" + found.count() + "}");
  }
}
