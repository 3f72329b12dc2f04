// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.grpctls.ServerSockets;
import io.cairn.grpctls.TlsGate;
import io.cairn.grpctls.UnixSocket;
import io.cairn.http2.Endpoint;
import io.cairn.http2.HeaderField;
import io.cairn.http2.Http2Handler;
import io.cairn.http2.Http2Stream;
import io.cairn.http2.PeerHttpEndpoints;
import io.cairn.http2.grpc.GrpcHeaders;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.tls.ListenAddress;
import io.grpc.Status;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Listens for connections from other members. Until an {@link Acceptor} is set, callers are told
 * that this member is starting.
 */
final class PeerListener {
  private static final int BACKLOG = 128;

  /** How often each connection is checked. A connection that has no accepted stream is closed. */
  private static final long IDLE_SECONDS = 30;

  private final NetworkLoop loop;
  private final PeerNetworkOptions options;
  private final PeerTls tls;
  private final Callbacks callbacks;
  private final @Nullable PeerHttpEndpoints pages;
  private final EventLog log;

  // The listening sockets. This object's monitor guards this field and {@code isStopped}, so that
  // no socket stays bound if the listener is stopped during startup.
  private final ServerSockets sockets;
  private boolean isStopped;

  // Written once when the network starts, read by the loop.
  private volatile @Nullable Acceptor acceptor;

  PeerListener(
      NetworkLoop loop,
      PeerNetworkOptions options,
      PeerTls tls,
      Callbacks callbacks,
      @Nullable PeerHttpEndpoints pages,
      EventLog log) {
    this.pages = pages;
    this.loop = loop;
    this.sockets = new ServerSockets(loop.group().next());
    this.options = options;
    this.tls = tls;
    this.callbacks = callbacks;
    this.log = log;
  }

  /**
   * Binds {@code addresses}.
   *
   * @return the bound addresses, with the assigned ports where 0 was requested
   * @throws IOException naming the address that cannot be bound, or the file that TLS cannot use.
   *     In that case no address is bound
   */
  synchronized List<InetSocketAddress> bind(List<ListenAddress> addresses) throws IOException {
    if (isStopped) {
      throw new IOException("the peer network has been stopped");
    }
    PeerPort port = new PeerPort(options.connectionsMax(), pages, log);
    TlsGate gate = tls.gate(addresses, log);
    List<InetSocketAddress> bound = new ArrayList<>();
    for (ListenAddress wanted : addresses) {
      try {
        bound.add(open(wanted, gate, port));
      } catch (IOException e) {
        stop();
        throw e;
      }
    }
    return List.copyOf(bound);
  }

  private InetSocketAddress open(ListenAddress address, TlsGate gate, PeerPort port)
      throws IOException {
    ServerBootstrap listener =
        new ServerBootstrap()
            .group(loop.group())
            .channelFactory(
                () -> address.socket().isPresent() ? UnixSocket.newListener() : loop.newListener())
            .option(ChannelOption.SO_BACKLOG, BACKLOG)
            .childOption(ChannelOption.ALLOCATOR, Http2Handler.ALLOCATOR);
    return sockets.bind(
        address,
        listener,
        connection -> {
          loop.track(connection);
          Retransmission.hasten(connection, options);
          Calls calls = new Calls(connection);
          port.admit(connection, calls::isOfMember);
          return gate.before(port.before(calls::begin), address.security());
        });
  }

  /** Starts accepting streams from other members, using the given acceptor. */
  void accept(Acceptor present) {
    acceptor = present;
  }

  /** Releases the addresses and closes all connections. */
  synchronized void stop() {
    isStopped = true;
    sockets.stop();
  }

  /** Dispatches the calls of one connection. */
  private final class Calls implements Endpoint.Server {
    private final Channel connection;

    /** The remote address. The port is omitted, because it changes with each connection. */
    private final String address;

    /** The accepted streams that may still be open. */
    private final List<Inbound> streams = new ArrayList<>();

    /** The stream on which a member has called back. */
    private @Nullable Http2Stream callBack;

    private @Nullable Future<?> idleCheck;

    Calls(Channel connection) {
      this.connection = connection;
      this.address =
          connection.remoteAddress() instanceof InetSocketAddress inet
              ? inet.getAddress().getHostAddress()
              : String.valueOf(connection.remoteAddress());
    }

    /** Whether the connection carries a stream from a member in the member list. */
    boolean isOfMember() {
      Acceptor present = acceptor;
      return carriesLink() || (present != null && streams.stream().anyMatch(present::isOfMember));
    }

    private boolean carriesLink() {
      return callBack != null && !callBack.isClosed();
    }

    /** Creates the HTTP/2 handler, once the connection is known to speak HTTP/2. */
    Http2Handler begin() {
      Runnable check =
          () -> {
            if (!carriesLink() && streams.stream().allMatch(Inbound::isClosed)) {
              var _ = connection.close();
            }
          };
      idleCheck =
          connection
              .eventLoop()
              .scheduleWithFixedDelay(check, IDLE_SECONDS, IDLE_SECONDS, TimeUnit.SECONDS);
      return new Http2Handler(PeerMethods.HTTP2, this);
    }

    @Override
    public void open(Http2Stream stream, List<HeaderField> headers) {
      String path = HeaderField.find(headers, ":path");
      PeerNetwork.Channel channel = PeerMethods.channelAt(path);
      Acceptor present = acceptor;
      Bytes early = callbacks.descriptionUntilStart;
      if (present == null && early != null && PeerMethods.DESCRIBE.equals(path)) {
        BatchStream.respond(stream, early, ClusterKey.NO_HASHES);
      } else if (present == null) {
        stream.writeTrailers(
            GrpcHeaders.trailersOnly(Status.UNAVAILABLE.withDescription("the member is starting")));
      } else if (channel != null) {
        present.identify(stream, headers, address, () -> accept(present, channel, stream, headers));
      } else if (PeerMethods.DESCRIBE.equals(path)) {
        // The request is not read, because it is always the same.
        BatchStream.respond(stream, callbacks.description.get(), present.keyHashes());
      } else if (PeerMethods.JOIN.equals(path)) {
        JoinCall.serve(
            stream,
            headers,
            TlsGate.identityOf(connection),
            tls.admitsClients(),
            callbacks.joinResponder,
            loop);
      } else {
        stream.writeTrailers(
            GrpcHeaders.trailersOnly(
                Status.UNIMPLEMENTED.withDescription(
                    "this is a peer URL, which does not serve " + path + "; use a client URL")));
      }
    }

    private void accept(
        Acceptor present,
        PeerNetwork.Channel channel,
        Http2Stream stream,
        List<HeaderField> headers) {
      if (!PeerMethods.has(headers, PeerMethods.CALLS_BACK)) {
        streams.removeIf(Inbound::isClosed);
        present.accept(channel, stream, headers, address).ifPresent(streams::add);
      } else if (present.acceptCallBack(channel, connection, stream, headers, address)) {
        callBack = stream;
      }
    }

    @Override
    public void failed(Throwable failure) {
      if (failure instanceof Error error) {
        throw loop.fail(error);
      }
      log.error(
          "cannot serve a connection on the peer endpoint",
          field("remote-address", address),
          field("error", failure));
    }

    @Override
    public void closed(String reason) {
      if (idleCheck != null) {
        idleCheck.cancel(false);
      }
    }
  }
}
