// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.conformancetests.protocol.RawMessages;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.memory.ClientMemory;
import io.cairn.spi.store.StoreService;
import io.cairn.spi.transport.TransportOptions;
import io.cairn.virtualtime.VirtualLog;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;

/** A transport on a free port of the loopback address, and a client of it. */
public final class TransportFixture implements AutoCloseable {

  private final CopyOnWriteArrayList<String> logged = new CopyOnWriteArrayList<>();

  private final EventLog log =
      new VirtualLog(event -> logged.add(event.level() + " " + event.text()));

  /** The clock of {@link #memory}, which stands still unless a test moves it. */
  final AtomicLong memoryNanos = new AtomicLong();

  final ClientMemory memory;
  private final GrpcTransport transport;
  private @Nullable InetSocketAddress address;
  private @Nullable Client client;

  /** A client's connection. */
  public static final class Client implements AutoCloseable {
    private final ManagedChannel channel;

    public Client(InetSocketAddress address) {
      channel =
          NettyChannelBuilder.forAddress(address)
              .usePlaintext()
              .maxInboundMessageSize(Integer.MAX_VALUE)
              .build();
    }

    public ManagedChannel channel() {
      return channel;
    }

    @Override
    public void close() {
      var _ = channel.shutdownNow();
    }
  }

  public TransportFixture() {
    this(Http2Server.BUILT_IN);
  }

  public TransportFixture(Http2Server server) {
    this(server, 256 << 20);
  }

  public TransportFixture(long clientBytes) {
    this(Http2Server.BUILT_IN, clientBytes);
  }

  /** A transport whose clients may hold {@code clientBytes}. */
  public TransportFixture(Http2Server server, long clientBytes) {
    memory = new ClientMemory(clientBytes, memoryNanos::get, log);
    transport = Transports.of(server, log, memory);
  }

  void start(StoreService store, TransportOptions options) throws IOException {
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    InetSocketAddress bound = transport.start(store, List.of(any), options).getFirst();
    address = bound;
    client = new Client(bound);
  }

  GrpcTransport transport() {
    return transport;
  }

  public EventLog log() {
    return log;
  }

  public List<String> logged() {
    return logged;
  }

  InetSocketAddress address() {
    InetSocketAddress bound = address;
    if (bound == null) {
      throw new IllegalStateException("not started");
    }
    return bound;
  }

  ManagedChannel channel() {
    Client connected = client;
    if (connected == null) {
      throw new IllegalStateException("not started");
    }
    return connected.channel();
  }

  /** Makes a unary call with the bytes of a request. */
  byte[] call(String method, byte[] request) {
    return ClientCalls.blockingUnaryCall(
        channel(), RawMessages.unary(method), CallOptions.DEFAULT, request);
  }

  /** Expects a failure with this status code and, if given, this message. */
  static void assertFails(ThrowingCallable call, Status.Code code, @Nullable String text) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            StatusRuntimeException.class,
            e -> {
              assertThat(e.getStatus().getCode()).isEqualTo(code);
              if (text != null) {
                assertThat(e.getStatus().getDescription()).isEqualTo(text);
              }
            });
  }

  @Override
  public void close() {
    Client connected = client;
    if (connected != null) {
      connected.close();
    }
    transport.stop();
  }
}
