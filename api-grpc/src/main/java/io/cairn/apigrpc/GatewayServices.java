// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc;

import io.cairn.apigrpc.call.CallEnvironment;
import io.cairn.apigrpc.call.MethodTable;
import io.cairn.apigrpc.call.RequestMetadata;
import io.cairn.apigrpc.call.StatusMapping;
import io.cairn.apigrpc.memory.RequestMemoryLimiter;
import io.cairn.apigrpc.memory.ResponseMemoryLimiter;
import io.cairn.apigrpc.service.GatewayWatchCall;
import io.cairn.apigrpc.service.RouteServices;
import io.cairn.apigrpc.service.ServiceBuilder;
import io.cairn.apigrpc.wire.Replies;
import io.cairn.apigrpc.wire.Reply;
import io.cairn.grpctls.TlsGate;
import io.cairn.internal.KvRequests;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.route.MountedRoutes;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.StoreService;
import io.cairn.spi.store.WireCursor;
import io.cairn.spi.tls.TlsIdentity;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.netty.channel.Channel;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Exposes etcd's gRPC services to an {@link HttpFrontend} without a gRPC connection. The calls,
 * limits and statuses are the same as for gRPC clients.
 */
@ThreadSafe
public final class GatewayServices {
  private final StoreService store;
  private final CallEnvironment environment;
  private final List<MountedRoutes> routes;
  private final MethodTable grpc;
  private final MethodTable methods;
  private final MethodTable wholeMethods;

  GatewayServices(
      StoreService store,
      List<ServerServiceDefinition> services,
      List<MountedRoutes> routes,
      CallEnvironment environment) {
    this.store = store;
    this.environment = environment;
    this.routes = routes;
    List<ServerServiceDefinition> all = new ArrayList<>(services);
    all.addAll(RouteServices.of(routes, store, environment));
    this.grpc = new MethodTable(all);
    // Watches need their own implementation here, because gateway calls have no HTTP/2 stream to
    // write to.
    all.add(
        new ServiceBuilder("etcdserverpb.Watch", environment)
            .bidirectional(
                "Watch",
                (shared, call, headers) ->
                    new GatewayWatchCall(store.watch(), shared, call, headers))
            .build());
    this.methods = new MethodTable(all);
    all.add(
        new ServiceBuilder("etcdserverpb.KV", environment)
            .unary(
                "Range",
                message -> KvRequests.range(new WireCursor(message)),
                store.kv()::range,
                Replies::range)
            .build());
    this.wholeMethods = new MethodTable(all);
  }

  /** Returns the method table that serves gRPC clients. */
  MethodTable grpc() {
    return grpc;
  }

  /** Returns the underlying store, for requests that are not part of etcd's API. */
  public StoreService store() {
    return store;
  }

  /** The routes of each plugin. */
  public List<MountedRoutes> routes() {
    return routes;
  }

  /** Returns the limiter that reserves memory for large results of the store. */
  public ResponseMemoryLimiter responses() {
    return environment.responses();
  }

  /** The size of the largest request message that a call accepts. */
  public int messageBytesMax() {
    return environment.messageBytesMax();
  }

  /**
   * Returns the method with this full name, such as {@code etcdserverpb.KV/Put}, or null if the
   * method is not served. The {@code ServerCall} used to invoke the method must implement {@code
   * PartedResponseClient}.
   */
  public @Nullable ServerMethodDefinition<Bytes, Reply> method(String fullName) {
    return methods.find("/" + fullName);
  }

  /**
   * Like {@link #method}, but responses are not sent in parts. If there is not enough memory for
   * the response, the call waits or is refused.
   */
  public @Nullable ServerMethodDefinition<Bytes, Reply> methodWithWholeResponse(String fullName) {
    return wholeMethods.find("/" + fullName);
  }

  /**
   * Creates the {@code Caller} for a request that is not part of etcd's API. Such a request has no
   * large response and cannot be cancelled.
   */
  public static Caller callerOf(Metadata headers, Attributes connection) {
    return RequestMetadata.caller(
        RequestMetadata.of(headers),
        null,
        new Caller.Endless() {

          @Override
          public String remoteAddress() {
            return RequestMetadata.remoteAddress(connection);
          }
        });
  }

  /** The identity in the verified certificate of a connection, or null. */
  public static @Nullable TlsIdentity identityOf(Channel connection) {
    return TlsGate.identityOf(connection);
  }

  /** The status that etcd's clients get for {@code refusal}. */
  public static Status statusOf(StoreException refusal) {
    return StatusMapping.of(refusal.reason());
  }

  /** The error message that etcd's clients get when the store fails with {@code failure}. */
  public static String textOf(Throwable failure) {
    Throwable cause = CallEnvironment.causeOf(failure);
    return cause instanceof StoreException refusal
        ? StatusMapping.textOf(refusal.reason())
        : cause.toString();
  }

  /**
   * Begins a call on the event loop of its connection. The listener receives the request messages
   * that {@code call} asks for, and then the half-close. Finally, the listener receives {@code
   * onComplete} when the response has been written, or {@code onCancel} if the connection was
   * closed first. If the client stops reading a large response, the call can be aborted to free
   * memory for other calls. This requires {@code call} to implement {@code ResponseClient}.
   */
  public static ServerCall.Listener<Bytes> begin(
      ServerMethodDefinition<Bytes, Reply> method,
      ServerCall<Bytes, Reply> call,
      Metadata headers) {
    return method.getServerCallHandler().startCall(call, headers);
  }

  /**
   * Checks that the sender of a large request body has logged in. Call this before reserving memory
   * from {@link #requests}.
   *
   * @return the status with which the request is refused; empty if the request is allowed
   */
  public CompletionStage<Optional<Status>> checkLogin(Caller caller) {
    return environment
        .authorizeLargeRequest(caller)
        .handle((_, failure) -> Optional.ofNullable(failure).map(environment::statusOf));
  }

  /** Returns the limiter that reserves memory for large request bodies. */
  public RequestMemoryLimiter requests() {
    return environment.requests();
  }
}
