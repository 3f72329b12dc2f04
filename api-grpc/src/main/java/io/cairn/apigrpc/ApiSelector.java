// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc;

import io.cairn.apigrpc.call.CallEnvironment;
import io.cairn.apigrpc.call.RequestHeaders;
import io.cairn.apigrpc.call.StatusMapping;
import io.cairn.http2.Endpoint;
import io.cairn.http2.HeaderBlock;
import io.cairn.http2.HeaderField;
import io.cairn.http2.Http2Stream;
import io.cairn.http2.grpc.GrpcHeaders;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Reason;
import io.netty.channel.Channel;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Routes each request of an HTTP/2 connection to gRPC or to the frontend, depending on the
 * request's content type.
 */
@OnLane("event loop of the connection")
final class ApiSelector implements Endpoint.Server {
  private static final HeaderBlock STARTING =
      GrpcHeaders.trailersOnly(StatusMapping.of(new Reason.NoLeader()));

  private static final HeaderBlock UNAVAILABLE =
      HeaderBlock.of(List.of(new HeaderField(":status", "503")));

  /** The APIs that are served on a listen address. At least one API is always present. */
  record Apis(boolean hasGrpc, HttpFrontend.@Nullable Requests frontend) {}

  private final Channel channel;
  private final Apis apis;
  private final Startup startup;
  private final CallEnvironment environment;

  /**
   * The gRPC side of the connection. It is created for the first gRPC request after the member has
   * started.
   */
  private @Nullable GrpcConnection grpc;

  ApiSelector(Channel channel, Apis apis, Startup startup, CallEnvironment environment) {
    this.channel = channel;
    this.apis = apis;
    this.startup = startup;
    this.environment = environment;
  }

  @Override
  public void open(Http2Stream stream, List<HeaderField> headers) {
    HttpFrontend.Requests frontend = frontendFor(headers);
    if (frontend != null) {
      frontend.http2(channel, stream, headers);
      return;
    }
    GrpcConnection calls = grpc();
    if (calls == null) {
      stream.writeTrailers(STARTING);
    } else {
      calls.open(stream, headers);
    }
  }

  @Override
  public void refuse(Http2Stream stream, List<HeaderField> headers) {
    GrpcConnection calls = frontendFor(headers) == null ? grpc() : null;
    if (calls == null) {
      stream.writeTrailers(UNAVAILABLE);
    } else {
      calls.refuse(stream, headers);
    }
  }

  /**
   * Returns the HTTP frontend that serves a request, or null if the request goes to the gRPC
   * server. The gRPC server rejects requests that do not have a gRPC content type.
   */
  private HttpFrontend.@Nullable Requests frontendFor(List<HeaderField> headers) {
    String type = HeaderField.find(headers, "content-type");
    return apis.hasGrpc && type != null && RequestHeaders.isGrpc(type) ? null : apis.frontend;
  }

  private @Nullable GrpcConnection grpc() {
    GatewayServices services = grpc == null ? startup.services() : null;
    if (services != null) {
      grpc = new GrpcConnection(channel, services.grpc(), environment);
    }
    return grpc;
  }

  @Override
  public void failed(Throwable failure) {
    environment.report(failure);
  }

  @Override
  public void closed(String reason) {
    if (grpc != null) {
      grpc.closed(reason);
    }
  }
}
