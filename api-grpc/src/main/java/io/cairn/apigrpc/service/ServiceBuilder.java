// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.service;

import io.cairn.apigrpc.call.CallEnvironment;
import io.cairn.apigrpc.call.EventLoopCall;
import io.cairn.apigrpc.call.RequestMetadata;
import io.cairn.apigrpc.call.StatusMapping;
import io.cairn.apigrpc.metrics.MethodMetrics;
import io.cairn.apigrpc.wire.Reply;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;

/** Collects the methods of one gRPC service. */
public final class ServiceBuilder {

  /** Creates the {@link EventLoopCall} that handles an incoming call. */
  @FunctionalInterface
  public interface CallFactory {
    /** Begins a call. */
    EventLoopCall begin(
        CallEnvironment environment, ServerCall<Bytes, Reply> call, Metadata headers);
  }

  private final String service;
  private final CallEnvironment environment;
  private final ServerServiceDefinition.Builder definition;

  public ServiceBuilder(String service, CallEnvironment environment) {
    this.service = service;
    this.environment = environment;
    this.definition = ServerServiceDefinition.builder(service);
  }

  /** Adds a method with one request and one response. */
  public <Q, R> ServiceBuilder unary(
      String name,
      UnaryMethod.Decoder<Q> decoder,
      UnaryMethod.Invocation<Q, R> invocation,
      UnaryMethod.Encoder<R> encoder) {
    UnaryMethod<Q, R> method = new UnaryMethod<>(decoder, invocation, encoder);
    return add(
        name,
        MethodType.UNARY,
        (environment, call, headers) ->
            began(new UnaryCall<>(method, false, environment, call, headers)));
  }

  /**
   * Adds a unary method whose response may take arbitrarily long. When the transport drains, the
   * client is told to use another member.
   */
  <Q, R> ServiceBuilder waiting(
      String name,
      UnaryMethod.Decoder<Q> decoder,
      UnaryMethod.Invocation<Q, R> invocation,
      UnaryMethod.Encoder<R> encoder) {
    UnaryMethod<Q, R> method = new UnaryMethod<>(decoder, invocation, encoder);
    return add(
        name,
        MethodType.UNARY,
        (environment, call, headers) ->
            endless(environment, began(new UnaryCall<>(method, true, environment, call, headers))));
  }

  /**
   * Adds a method with one request and a stream of responses. The stream ends when the client
   * disconnects.
   */
  <Q, P> ServiceBuilder observed(
      String name, UnaryMethod.Decoder<Q> decoder, ServerStreamingCall.Opening<Q, P> opening) {
    return add(
        name,
        MethodType.SERVER_STREAMING,
        (environment, call, headers) ->
            endless(
                environment,
                began(new ServerStreamingCall<>(decoder, opening, environment, call, headers))));
  }

  private static EventLoopCall endless(CallEnvironment environment, EventLoopCall call) {
    CallEnvironment.EndlessCall stopped =
        () -> call.loop.execute(() -> call.fail(new StoreException(new Reason.Stopped())));
    environment.opened(stopped);
    call.onEnd(() -> environment.closed(stopped));
    return call;
  }

  private static EventLoopCall began(EventLoopCall call) {
    // Ask for two messages although only one is expected, so that a second request can be detected
    // and rejected.
    call.call.request(2);
    return call;
  }

  /** Adds a method that takes one request and streams its response in parts. */
  <Q, P> ServiceBuilder pulled(
      String name, UnaryMethod.Decoder<Q> decoder, ServerStreamingCall.Opening<Q, P> opening) {
    return add(
        name,
        MethodType.SERVER_STREAMING,
        (environment, call, headers) ->
            began(new ServerStreamingCall<>(decoder, opening, environment, call, headers)));
  }

  /** Adds a bidirectional streaming method. */
  public ServiceBuilder bidirectional(String name, CallFactory calls) {
    return add(name, MethodType.BIDI_STREAMING, calls);
  }

  /** Adds a method whose calls are created by {@code calls}. */
  ServiceBuilder add(String name, MethodType type, CallFactory calls) {
    MethodMetrics metrics = environment.metrics().of(service, name, type);
    ServerCallHandler<Bytes, Reply> handler =
        (call, headers) -> {
          String apiVersion = RequestMetadata.apiVersion(RequestMetadata.of(call, headers));
          if (!RequestMetadata.isValidApiVersion(apiVersion)) {
            Status refusal = StatusMapping.of(new Reason.InvalidClientApiVersion());
            metrics.ended(refusal.getCode(), metrics.begun());
            call.close(refusal, new Metadata());
            return new ServerCall.Listener<>() {};
          }
          environment.metrics().clients().count(apiVersion, type == MethodType.UNARY);
          return calls.begin(environment, call, headers);
        };
    definition.addMethod(
        MessageMarshallers.descriptor(
            service + "/" + name, type, metrics, environment.messageBytesMax()),
        handler);
    return this;
  }

  /** Builds the service definition from the methods that have been added. */
  public ServerServiceDefinition build() {
    return definition.build();
  }
}
