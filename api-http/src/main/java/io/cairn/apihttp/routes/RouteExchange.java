// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.routes;

import com.google.protobuf.ByteString;
import io.cairn.apigrpc.GatewayServices;
import io.cairn.apigrpc.call.CallEnvironment;
import io.cairn.apihttp.exchange.ApiError;
import io.cairn.apihttp.exchange.BodyMemory;
import io.cairn.apihttp.exchange.Exchange;
import io.cairn.apihttp.exchange.HttpResponder;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.memory.MemoryCharge;
import io.cairn.spi.route.MountedRoutes;
import io.cairn.spi.route.Route;
import io.cairn.spi.route.RouteRequest;
import io.cairn.spi.route.RouteResponse;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Reads a request for a route, passes it to the handler, and sends the response. */
@OnLane("event loop of the connection")
final class RouteExchange implements Exchange {
  /** The memory overhead of one header or parameter in a {@link RouteRequest}. */
  private static final int FIELD_BYTES = 192;

  private final GatewayServices services;
  private final MountedRoutes plugin;
  private final Route.Http route;
  private final HttpRequest request;
  private final HttpResponder response;
  private final BodyMemory memory;
  private final CompletableFuture<Boolean> end = new CompletableFuture<>();
  private ByteString.Output body = ByteString.newOutput();

  RouteExchange(
      GatewayServices services,
      MountedRoutes plugin,
      Route.Http route,
      HttpRequest request,
      HttpResponder response) {
    this.services = services;
    this.plugin = plugin;
    this.route = route;
    this.request = request;
    this.response = response;
    this.memory =
        new BodyMemory(services, request, response, services.messageBytesMax(), this::refuse);
  }

  @Override
  public void body(ByteBuf part, boolean last) {
    if (body.size() + part.readableBytes() > services.messageBytesMax()) {
      refuse(ApiError.BODY_TOO_LARGE);
      return;
    }
    body.write(ByteBufUtil.getBytes(part), 0, part.readableBytes());
    if (last) {
      // A slow handler must not keep the reservation, for which other large requests queue.
      memory.release();
      call(takeRequest());
    } else {
      memory.grow(body.size(), body.size() + body.size() / 2L); // The buffer grows by 50%.
    }
  }

  @Override
  public void completed() {
    memory.release();
    end.complete(true);
  }

  @Override
  public void cancelled() {
    completed();
  }

  private void refuse(ApiError error) {
    body = ByteString.newOutput();
    error.sendText(response);
  }

  private RouteRequest takeRequest() {
    Bytes content = Bytes.of(body.toByteString().toByteArray());
    body = ByteString.newOutput();
    Map<String, List<String>> headers = new LinkedHashMap<>();
    for (Map.Entry<String, String> header : request.headers()) {
      headers
          .computeIfAbsent(header.getKey().toLowerCase(Locale.ROOT), _ -> new ArrayList<>())
          .add(header.getValue());
    }
    QueryStringDecoder uri =
        QueryStringDecoder.builder().semicolonIsNormalChar(true).build(request.uri());
    return new RouteRequest(
        uri.path().substring(route.path().length()), uri.parameters(), headers, content);
  }

  private void call(RouteRequest taken) {
    Caller caller = response.caller(services, end);
    // The request stays in memory until the handler is done, even if the client disconnects.
    MemoryCharge charge = caller.call().memory().newLastingCharge();
    if (!charge.trySet(
        taken.body().length()
            + 2L * request.uri().length()
            + bytesOf(taken.headers())
            + bytesOf(taken.parameters()))) {
      throw new ApiError.Failure(ApiError.NO_MEMORY);
    }
    response.when(
        plugin
            .call(route.handler(), taken, caller, services.store())
            .whenComplete((_, _) -> {
              charge.close();
              // Release the results of the store. The connection is charged for the response.
              response.execute(this::completed);
            })
            .exceptionallyCompose(failure -> CompletableFuture.failedStage(translated(failure))),
        this::send);
  }

  /** etcd's API reports a missing login with the status 400, which routes need not imitate. */
  private static Throwable translated(Throwable failure) {
    return CallEnvironment.causeOf(failure) instanceof StoreException refusal
            && refusal.reason() instanceof Reason.UserEmpty
        ? new ApiError.Failure(
            new ApiError(Status.Code.UNAUTHENTICATED, GatewayServices.textOf(refusal)))
        : failure;
  }

  private void send(RouteResponse result) {
    HttpHeaders headers = new DefaultHttpHeaders();
    result.headers().forEach(header -> headers.add(header.getKey(), header.getValue()));
    headers.set("X-Content-Type-Options", "nosniff");
    Bytes content = result.body().compact();
    response.send(HttpResponseStatus.valueOf(result.status()), "", content.array(), headers);
  }

  private static long bytesOf(Map<String, List<String>> fields) {
    long bytes = 0;
    for (Map.Entry<String, List<String>> field : fields.entrySet()) {
      for (String value : field.getValue()) {
        bytes += FIELD_BYTES + 2L * (field.getKey().length() + value.length());
      }
    }
    return bytes;
  }
}
