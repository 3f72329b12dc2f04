// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.console;

import io.cairn.apihttp.exchange.Endpoint;
import io.cairn.apihttp.exchange.GetEndpoint;
import io.cairn.spi.plugin.PluginRegistry;
import io.cairn.spi.store.StoreService;
import org.jspecify.annotations.Nullable;

/**
 * Routes the console's requests. They ask either for static files or for data that is not available
 * through etcd's API.
 */
public record ConsoleEndpoints(StoreService store, PluginRegistry plugins) {
  public @Nullable Endpoint endpoint(String path) {
    return switch (path) {
      case "/console/api/member" ->
          GetEndpoint.only(new AboutEndpoint(store.maintenance(), plugins));
      case "/console/api/counts" -> GetEndpoint.only(new UsageEndpoints(store.kv())::counts);
      case "/console/api/sizes" -> GetEndpoint.only(new UsageEndpoints(store.kv())::sizes);
      case "/console/api/ranking" -> GetEndpoint.only(new UsageEndpoints(store.kv())::ranking);
      default -> ConsoleFiles.endpoint(path);
    };
  }
}
