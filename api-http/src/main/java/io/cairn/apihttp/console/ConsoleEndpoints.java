// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.console;

import io.cairn.apihttp.exchange.Endpoint;
import io.cairn.apihttp.exchange.Exchange;
import io.cairn.apihttp.exchange.GetEndpoint;
import io.cairn.apihttp.exchange.HttpResponder;
import io.cairn.spi.plugin.PluginRegistry;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.StoreService;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.List;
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
      case "/console/api/names" -> new GetEndpoint(new NamesEndpoint(store)::respond);
      case "/console/api/counts" -> GetEndpoint.only(new UsageEndpoints(store.kv())::counts);
      case "/console/api/sizes" -> GetEndpoint.only(new UsageEndpoints(store.kv())::sizes);
      case "/console/api/inspect" -> this::inspect;
      default -> ConsoleFiles.endpoint(path);
    };
  }

  /**
   * An undo writes, and a browser names the origin of a foreign page only for other methods than
   * GET.
   */
  private Exchange inspect(HttpRequest request, HttpResponder response) {
    if (!request.method().equals(HttpMethod.POST)) {
      response.refuseMethod("POST");
      return Exchange.IGNORES_BODY;
    }
    String question =
        new QueryStringDecoder(request.uri())
            .parameters()
            .getOrDefault("question", List.of(""))
            .getFirst();
    response.when(
        store.inspect(response.caller(), Bytes.utf8(question)),
        json -> response.send(HttpResponseStatus.OK, HttpResponder.JSON, json.toUtf8()));
    return Exchange.IGNORES_BODY;
  }
}
