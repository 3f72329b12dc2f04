// SPDX-License-Identifier: Apache-2.0
package com.example.countroute;

import io.cairn.conformancetests.plugin.FixedSettings;
import io.cairn.conformancetests.route.RouteConformance;
import io.cairn.conformancetests.route.RouteFixture;
import io.cairn.spi.route.RouteRequest;
import io.cairn.spi.store.Bytes;
import java.util.List;
import java.util.Map;

final class CountRouteTest extends RouteConformance {
  @Override
  protected RouteFixture fixture() {
    var plugin = new CountRoute();
    var example = new RouteRequest("", Map.of("prefix", List.of("/jobs/")), Map.of(), Bytes.EMPTY);
    return () ->
        new RouteFixture.Subject(
            plugin.create(FixedSettings.context(plugin, Map.of())).orElseThrow(),
            Map.of("GET /keys", example));
  }
}
