// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.protocol;

import io.cairn.apiprotos.etcdserverpb.AuthGrpc;
import io.cairn.apiprotos.etcdserverpb.AuthenticateRequest;
import io.cairn.apiprotos.etcdserverpb.ClusterGrpc;
import io.cairn.apiprotos.etcdserverpb.KVGrpc;
import io.cairn.apiprotos.etcdserverpb.LeaseGrpc;
import io.cairn.apiprotos.etcdserverpb.MaintenanceGrpc;
import io.cairn.apiprotos.etcdserverpb.WatchGrpc;
import io.cairn.apiprotos.v3electionpb.ElectionGrpc;
import io.cairn.apiprotos.v3lockpb.LockGrpc;
import io.cairn.conformancetests.internal.Timeouts;
import io.cairn.conformancetests.report.CannotRunException;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.netty.handler.ssl.SslContext;
import java.net.URI;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A connection to one member of the cluster under test. Any thread may use it. */
final class Endpoint implements AutoCloseable {
  /** The deadline of a request: much longer than any request takes, even on a loaded machine. */
  private static final long CALL_SECONDS_MAX = Timeouts.CALL.toSeconds();

  /**
   * HTTP/2's initial flow control window, which is the number of bytes that a server may send
   * before the client reads.
   */
  private static final int WINDOW_BYTES_MIN = 65_535;

  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  private final Supplier<NettyChannelBuilder> connector;
  private final ManagedChannel connection;
  private final Supplier<@Nullable String> token;
  private final Channel channel;

  private Endpoint(
      Supplier<NettyChannelBuilder> connector,
      ManagedChannel connection,
      Supplier<@Nullable String> token) {
    this.connector = connector;
    this.connection = connection;
    this.token = token;
    this.channel = ClientInterceptors.intercept(connection, new WithToken());
  }

  /**
   * Creates an endpoint that connects on first use. As in etcdctl, an address without a scheme uses
   * TLS if there are TLS settings.
   *
   * @param url the member's address, such as {@code https://127.0.0.1:2379}, or {@code
   *     127.0.0.1:2379}
   */
  static Endpoint at(String url, ClientTls tls) throws CannotRunException {
    boolean hasSettings = !tls.equals(ClientTls.DEFAULT);
    URI uri = URI.create(url.contains("://") ? url : (hasSettings ? "https://" : "http://") + url);
    boolean secure = "https".equals(uri.getScheme());
    if (!(secure || "http".equals(uri.getScheme())) || uri.getHost() == null || uri.getPort() < 0) {
      throw new CannotRunException(
          "an endpoint must be http://host:port or https://host:port, not '" + url + "'");
    }
    if (hasSettings && !secure) {
      throw new CannotRunException("TLS options are given, but '" + url + "' does not use https");
    }
    SslContext context = secure ? tls.context() : null;
    Supplier<NettyChannelBuilder> connector =
        () -> {
          NettyChannelBuilder builder =
              NettyChannelBuilder.forAddress(uri.getHost(), uri.getPort())
                  .maxInboundMessageSize(Integer.MAX_VALUE);
          return context == null ? builder.usePlaintext() : builder.sslContext(context);
        };
    return new Endpoint(connector, connector.get().build(), () -> null);
  }

  /**
   * Opens a separate connection to the same member, with the smallest flow control window. Use it
   * for a stream that the test does not read: such a stream exhausts the window and blocks all
   * other streams on its connection.
   */
  Endpoint unshared() {
    return new Endpoint(
        connector, connector.get().flowControlWindow(WINDOW_BYTES_MIN).build(), token);
  }

  /**
   * Returns an endpoint that shares this connection but gets its token from {@code other}. No token
   * is sent if {@code other} returns null.
   */
  Endpoint withToken(Supplier<@Nullable String> other) {
    return new Endpoint(connector, connection, other);
  }

  /** Makes the next call log in again, if this endpoint has a session. */
  void forgetToken() {
    if (token instanceof Session session) {
      session.forget();
    }
  }

  /** Logs in and returns the token. */
  String authenticate(Login login) {
    return withToken(() -> null)
        .auth()
        .authenticate(
            AuthenticateRequest.newBuilder()
                .setName(login.user())
                .setPassword(login.password())
                .build())
        .getToken();
  }

  LockGrpc.LockFutureStub locks() {
    return limited(LockGrpc.newFutureStub(channel));
  }

  ElectionGrpc.ElectionFutureStub elections() {
    return limited(ElectionGrpc.newFutureStub(channel));
  }

  ElectionGrpc.ElectionStub electionStreams() {
    return ElectionGrpc.newStub(channel);
  }

  KVGrpc.KVBlockingStub kv() {
    return limited(KVGrpc.newBlockingStub(channel));
  }

  /** A stub for concurrent requests. */
  KVGrpc.KVFutureStub kvFuture() {
    return limited(KVGrpc.newFutureStub(channel));
  }

  WatchGrpc.WatchStub watch() {
    return WatchGrpc.newStub(channel);
  }

  LeaseGrpc.LeaseBlockingStub lease() {
    return limited(LeaseGrpc.newBlockingStub(channel));
  }

  LeaseGrpc.LeaseStub leaseStreams() {
    return LeaseGrpc.newStub(channel);
  }

  ClusterGrpc.ClusterBlockingStub cluster() {
    return limited(ClusterGrpc.newBlockingStub(channel));
  }

  MaintenanceGrpc.MaintenanceBlockingStub maintenance() {
    return limited(MaintenanceGrpc.newBlockingStub(channel));
  }

  AuthGrpc.AuthBlockingStub auth() {
    return limited(AuthGrpc.newBlockingStub(channel));
  }

  /** Calls {@code method}, such as {@code etcdserverpb.KV/Put}, with arbitrary bytes. */
  byte[] call(String method, byte[] request) {
    return ClientCalls.blockingUnaryCall(
        channel,
        RawMessages.unary(method),
        CallOptions.DEFAULT.withDeadlineAfter(CALL_SECONDS_MAX, TimeUnit.SECONDS),
        request);
  }

  private static <S extends AbstractStub<S>> S limited(S stub) {
    return stub.withDeadlineAfter(CALL_SECONDS_MAX, TimeUnit.SECONDS);
  }

  @Override
  public void close() {
    connection.shutdownNow();
  }

  private final class WithToken implements ClientInterceptor {
    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
        MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
      Metadata headers = new Metadata();
      String current = token.get();
      if (current != null) {
        headers.put(TOKEN, current);
      }
      return MetadataUtils.newAttachHeadersInterceptor(headers)
          .interceptCall(method, options, next);
    }
  }
}
