// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.route;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.StoreException;

/** An HTTP endpoint or a gRPC method, with its handler (R1-R6). */
public sealed interface Route {
  /** The name of the route, such as {@code GET /keys} or {@code acme.Inventory/Count}. */
  String name();

  /**
   * Serves the requests of a route.
   *
   * @param <Q> the request
   * @param <R> the response
   */
  @FunctionalInterface
  interface Handler<Q, R> {
    /**
     * Returns the response to {@code request}. This method may block (R6).
     *
     * @throws StoreException to send the client that error
     * @throws Exception if the handler fails. The server logs the exception and reports an internal
     *     error
     */
    R handle(Q request, RouteContext context) throws Exception;
  }

  /**
   * An HTTP endpoint.
   *
   * @param method {@code GET}, {@code POST}, {@code PUT}, {@code PATCH} or {@code DELETE}. A route
   *     for {@code GET} also serves {@code HEAD}, and must change nothing
   * @param path the path below {@code /plugins/<name>}, such as {@code /keys}. A path that ends
   *     with a slash also matches all paths below it. The longest match wins
   * @param handler serves the requests
   */
  record Http(String method, String path, Handler<RouteRequest, RouteResponse> handler)
      implements Route {
    /** Checks the method and the path. */
    public Http {
      if (!method.matches("GET|POST|PUT|PATCH|DELETE")) {
        throw new IllegalArgumentException(
            "a route's method must be GET, POST, PUT, PATCH or DELETE, not '" + method + "'");
      }
      if (!path.matches("/([\\w.~-]+/)*[\\w.~-]*")) {
        throw new IllegalArgumentException(
            "a route's path must look like '/keys' or '/keys/', not '" + path + "'");
      }
    }

    @Override
    public String name() {
      return method + " " + path;
    }
  }

  /**
   * A unary gRPC method.
   *
   * @param name the full name, such as {@code acme.Inventory/Count}. The packages of etcd, gRPC and
   *     Cairn are reserved (R4)
   * @param handler gets and returns encoded messages, so the plugin chooses its own protobuf
   *     library
   */
  record Grpc(String name, Handler<Bytes, Bytes> handler) implements Route {
    /** Checks the name. */
    public Grpc {
      if (!name.matches("\\w+(\\.\\w+)*/\\w+")) {
        throw new IllegalArgumentException(
            "a gRPC method must look like 'acme.Inventory/Count', not '" + name + "'");
      }
      if (name.matches("(etcdserverpb|v3lockpb|v3electionpb|grpc|cairn)\\..*")) {
        throw new IllegalArgumentException("the package of '" + name + "' is reserved");
      }
    }
  }
}
