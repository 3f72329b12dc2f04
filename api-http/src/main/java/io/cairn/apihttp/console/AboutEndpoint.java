// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.console;

import com.google.gson.Gson;
import io.cairn.apihttp.exchange.Endpoint;
import io.cairn.apihttp.exchange.Exchange;
import io.cairn.apihttp.exchange.HttpResponder;
import io.cairn.spi.plugin.HealthCheck;
import io.cairn.spi.plugin.PluginRegistry;
import io.cairn.spi.store.MaintenanceService;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/**
 * Reports the versions, plugins and health checks of this member to the console. The endpoint
 * requires the same permission as the Status call.
 */
record AboutEndpoint(MaintenanceService maintenance, PluginRegistry plugins) implements Endpoint {
  private static final Gson JSON = new Gson();

  @Override
  public Exchange begin(HttpRequest request, HttpResponder response) {
    response.when(
        maintenance.status(response.caller()),
        _ -> response.send(HttpResponseStatus.OK, HttpResponder.JSON, JSON.toJson(about())));
    return Exchange.IGNORES_BODY;
  }

  private About about() {
    return new About(
        Objects.toString(getClass().getPackage().getImplementationVersion(), "unknown"),
        System.getProperty("java.version"),
        plugins.running().stream()
            .sorted(Comparator.comparing(plugin -> plugin.descriptor().kind()))
            .map(Part::of)
            .toList(),
        plugins.health());
  }

  private record About(
      String version,
      String java,
      List<Part> parts,
      Map<String, List<HealthCheck.Problem>> checks) {}

  private record Part(String name, String kind, String version, String summary) {
    static Part of(PluginRegistry.Entry plugin) {
      return new Part(
          plugin.descriptor().name(),
          plugin.descriptor().kind().name().toLowerCase(Locale.ROOT),
          plugin.version(),
          plugin.descriptor().summary());
    }
  }
}
