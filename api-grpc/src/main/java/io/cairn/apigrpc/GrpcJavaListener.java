// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc;

import static io.cairn.apigrpc.ClientListener.once;

import io.cairn.apigrpc.call.CallEnvironment;
import io.cairn.apigrpc.call.StatusMapping;
import io.cairn.apigrpc.service.MessageMarshallers;
import io.cairn.apigrpc.wire.Reply;
import io.cairn.http2.Http2Handler;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Reason;
import io.cairn.spi.tls.ListenAddress;
import io.cairn.spi.tls.TlsEngines;
import io.cairn.spi.tls.TlsIdentity;
import io.cairn.spi.transport.TransportOptions;
import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.grpc.netty.InternalWriteBufferingAndExceptionHandlerUtils;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOption;
import io.netty.channel.ServerChannel;
import io.netty.util.AsciiString;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Runs a grpc-java server on each client address.
 *
 * <p>This class reuses the built-in server's handlers for the connection limit, TLS and HTTP/1.1
 * detection. These handlers see each connection before grpc-java does. They are attached through
 * grpc-java's internal {@code ProtocolNegotiator} interface.
 */
final class GrpcJavaListener {
  /**
   * The additional heap memory that grpc-java and Netty's HTTP/2 codec use for each idle
   * connection.
   */
  private static final int CONNECTION_BYTES = 8 << 10;

  private static final int HEADER_BYTES_MAX = 64 << 10;
  private static final int WINDOW_BYTES = 1 << 20;

  private final ClientListener listener;
  private final EventLoops loops;
  private final Startup startup;
  private final CallEnvironment environment;
  private final TransportOptions options;
  private final List<Server> servers = new ArrayList<>();

  GrpcJavaListener(
      ClientListener listener,
      EventLoops loops,
      Startup startup,
      CallEnvironment environment,
      TransportOptions options) {
    this.listener = listener;
    this.loops = loops;
    this.startup = startup;
    this.environment = environment;
    this.options = options;
  }

  /**
   * Wraps {@code engines} so that TLS negotiates HTTP/1.1 whenever the client offers it. Browsers
   * and metrics scrapers need HTTP/1.1, because grpc-java rejects their HTTP/2 requests. gRPC
   * clients are unaffected, because they offer only HTTP/2.
   */
  static TlsEngines preferringHttp1(TlsEngines engines) {
    return new TlsEngines() {
      @Override
      public SSLEngine engine(String remoteHost, int remotePort) {
        SSLEngine engine = engines.engine(remoteHost, remotePort);
        engine.setHandshakeApplicationProtocolSelector((_, offered) ->
            Stream.of("http/1.1", "h2").filter(offered::contains).findFirst().orElse(""));
        return engine;
      }

      @Override
      public Optional<TlsIdentity> identify(SSLSession session) {
        return engines.identify(session);
      }

      @Override
      public Runnable whenRevoked(SSLSession session, Runnable close) {
        return engines.whenRevoked(session, close);
      }
    };
  }

  /**
   * Binds {@code address}.
   *
   * @param frontend the frontend that serves HTTP/1.1 on the same address, or null
   * @return the bound address, including its port
   */
  InetSocketAddress bind(ListenAddress address, HttpFrontend.@Nullable Requests frontend)
      throws IOException {
    return listener.bind(
        address,
        CONNECTION_BYTES,
        (local, socket, acceptor) -> {
          NettyServerBuilder builder =
              builder(address, local, socket)
                  .protocolNegotiator(new Negotiator(acceptor, frontend));
          try {
            servers.add(builder.build().start());
          } catch (IOException e) {
            throw new IOException(Objects.requireNonNullElse(e.getCause(), e));
          }
        });
  }

  /** Releases the servers, after their sockets and connections have been closed. */
  void stop() {
    servers.forEach(Server::shutdown);
  }

  private NettyServerBuilder builder(
      ListenAddress address, SocketAddress local, ServerChannel socket) {
    // On TLS addresses, etcd does not limit the rate of pings, and clients rely on this behaviour.
    long pingMillisMin = address.security().offersTls() ? 0 : options.keepAliveMinMillis();
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(local)
            .bossEventLoopGroup(loops.acceptors())
            .workerEventLoopGroup(loops.workers())
            .channelFactory(() -> socket)
            .withOption(ChannelOption.SO_BACKLOG, ClientListener.BACKLOG)
            .withChildOption(ChannelOption.ALLOCATOR, Http2Handler.ALLOCATOR)
            // Leave SO_KEEPALIVE unset here. TcpKeepAlive sets it, and only on TCP connections.
            .withChildOption(ChannelOption.SO_KEEPALIVE, null)
            .directExecutor()
            .fallbackHandlerRegistry(new Methods())
            // Disable the handshake timeout, because HTTP/1.1 connections never complete
            // grpc-java's handshake.
            .handshakeTimeout(Long.MAX_VALUE, TimeUnit.MILLISECONDS)
            .flowControlWindow(WINDOW_BYTES)
            .maxInboundMetadataSize(HEADER_BYTES_MAX)
            // Give grpc-java twice the server's size limit, because grpc-java resets the stream
            // when a message is too large. A moderately oversized message then reaches the server,
            // which returns etcd's error.
            .maxInboundMessageSize(
                Math.clamp(2L * environment.messageBytesMax(), 1, Integer.MAX_VALUE))
            .maxConcurrentCallsPerConnection(
                Math.clamp(options.concurrentStreamsMax(), 1, Integer.MAX_VALUE))
            .permitKeepAliveTime(pingMillisMin, TimeUnit.MILLISECONDS)
            .permitKeepAliveWithoutCalls(pingMillisMin == 0);
    return options.keepAliveIntervalMillis() > 0 && options.keepAliveTimeoutMillis() > 0
        ? builder
            .keepAliveTime(options.keepAliveIntervalMillis(), TimeUnit.MILLISECONDS)
            .keepAliveTimeout(options.keepAliveTimeoutMillis(), TimeUnit.MILLISECONDS)
        : builder.keepAliveTime(Long.MAX_VALUE, TimeUnit.NANOSECONDS);
  }

  private final class Negotiator implements ProtocolNegotiator {
    private final ClientListener.Acceptor acceptor;
    private final HttpFrontend.@Nullable Requests frontend;

    Negotiator(ClientListener.Acceptor acceptor, HttpFrontend.@Nullable Requests frontend) {
      this.acceptor = acceptor;
      this.frontend = frontend;
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
      Function<Channel, List<ChannelHandler>> http2 =
          _ -> List.of(once(connection -> GrpcJavaConnection.serve(connection, grpc, environment)));
      return once(connection -> {
        // Remove grpc-java's buffering handler, which would hold back TLS and HTTP/1.1 output.
        InternalWriteBufferingAndExceptionHandlerUtils.writeBufferingAndRemove(connection);
        acceptor.accept(connection, ProtocolDetector.before(startup, http2, frontend));
      });
    }

    @Override
    public AsciiString scheme() {
      return AsciiString.of("http");
    }

    @Override
    public void close() {
      // The negotiator holds no resources.
    }
  }

  /**
   * Looks up each gRPC method when it is called. The methods cannot be registered in advance,
   * because the server starts before the store is available.
   */
  private final class Methods extends HandlerRegistry {
    @Override
    public ServerMethodDefinition<?, ?> lookupMethod(String name, @Nullable String authority) {
      GatewayServices services = startup.services();
      if (services == null) {
        return refusing(name, StatusMapping.of(new Reason.NoLeader()));
      }
      ServerMethodDefinition<Bytes, Reply> method = services.methodWithWholeResponse(name);
      return method == null
          ? refusing(name, services.grpc().refusalOf("/" + name))
          : method.withServerCallHandler((call, headers) ->
              GrpcJavaConnection.start(method.getServerCallHandler(), call, headers));
    }

    private static ServerMethodDefinition<Bytes, Reply> refusing(String name, Status status) {
      return ServerMethodDefinition.create(
          MessageMarshallers.descriptor(name, MethodType.UNKNOWN, null, 0),
          (call, headers) ->
              GrpcJavaConnection.start(
                  (bridged, _) -> {
                    bridged.close(status, new Metadata());
                    return new ServerCall.Listener<>() {};
                  },
                  call,
                  headers));
    }
  }
}
