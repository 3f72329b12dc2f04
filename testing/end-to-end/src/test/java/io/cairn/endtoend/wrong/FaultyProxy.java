// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.wrong;

import com.google.protobuf.Message;
import io.cairn.apiprotos.etcdserverpb.AuthGrpc;
import io.cairn.apiprotos.etcdserverpb.ClusterGrpc;
import io.cairn.apiprotos.etcdserverpb.KVGrpc;
import io.cairn.apiprotos.etcdserverpb.LeaseGrpc;
import io.cairn.apiprotos.etcdserverpb.MaintenanceGrpc;
import io.cairn.apiprotos.etcdserverpb.WatchGrpc;
import io.cairn.apiprotos.v3electionpb.ElectionGrpc;
import io.cairn.apiprotos.v3lockpb.LockGrpc;
import io.cairn.conformancetests.protocol.RawMessages;
import io.cairn.endtoend.wrong.Fault.SlowReader;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.HandlerRegistry;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ClientResponseObserver;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A proxy that applies a {@link Fault} to the traffic between clients and a correct server. Data
 * that is not an API message is forwarded unchanged.
 */
public final class FaultyProxy implements AutoCloseable {
  private static final List<ServiceDescriptor> SERVICES =
      List.of(
          AuthGrpc.getServiceDescriptor(),
          ClusterGrpc.getServiceDescriptor(),
          ElectionGrpc.getServiceDescriptor(),
          KVGrpc.getServiceDescriptor(),
          LockGrpc.getServiceDescriptor(),
          LeaseGrpc.getServiceDescriptor(),
          MaintenanceGrpc.getServiceDescriptor(),
          WatchGrpc.getServiceDescriptor());

  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  /** The headers for the calls that are made on behalf of the current call. */
  private static final Context.Key<Metadata> FORWARDED = Context.key("forwarded");

  private final Fault fault;
  private final ManagedChannel right;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Map<String, MethodDescriptor<?, ?>> methods = new LinkedHashMap<>();
  private final Server server;

  /** Makes streams wait for each other when the fault requires it. */
  private final Semaphore turn = new Semaphore(1);

  private FaultyProxy(int rightPort, Fault fault) throws IOException {
    this.fault = fault;
    this.right =
        NettyChannelBuilder.forAddress("127.0.0.1", rightPort)
            .usePlaintext()
            .intercept(new Tokens())
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .build();
    SERVICES.forEach(service ->
        service.getMethods().forEach(method -> methods.put(method.getFullMethodName(), method)));
    this.server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .executor(threads)
            .intercept(new Tokens())
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .fallbackHandlerRegistry(new Everything())
            .build()
            .start();
  }

  /** Starts a proxy in front of the server at this loopback port. */
  public static FaultyProxy start(int rightPort, Fault fault) throws IOException {
    return new FaultyProxy(rightPort, fault);
  }

  public int port() {
    return server.getPort();
  }

  public String url() {
    return "http://127.0.0.1:" + server.getPort();
  }

  @Override
  public void close() {
    server.shutdownNow();
    right.shutdownNow();
    threads.shutdownNow();
  }

  /** Forwards the client's token to the correct server behind the proxy. */
  private final class Tokens implements ServerInterceptor, ClientInterceptor {
    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
      Metadata forwarded = new Metadata();
      String token =
          fault.token(call.getMethodDescriptor().getFullMethodName(), headers.get(TOKEN));
      if (token != null) {
        forwarded.put(TOKEN, token);
      }
      return Contexts.interceptCall(
          Context.current().withValue(FORWARDED, forwarded), call, headers, next);
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
        MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
      return MetadataUtils.newAttachHeadersInterceptor(
              Objects.requireNonNullElseGet(FORWARDED.get(), Metadata::new))
          .interceptCall(method, options, next);
    }
  }

  /** Serves any method. */
  private final class Everything extends HandlerRegistry {
    @Override
    public ServerMethodDefinition<byte[], byte[]> lookupMethod(
        String name, @Nullable String authority) {
      MethodDescriptor<?, ?> known = methods.get(name);
      MethodType type = known == null ? MethodType.UNARY : known.getType();
      MethodDescriptor<byte[], byte[]> method = RawMessages.method(name, type);
      Codec codec = new Codec(known);
      return ServerMethodDefinition.create(
          method,
          type == MethodType.UNARY
              ? ServerCalls.asyncUnaryCall(
                  (request, answers) -> answer(method, codec, request, answers))
              : ServerCalls.asyncBidiStreamingCall(
                  answers -> connect(method, codec, (ServerCallStreamObserver<byte[]>) answers)));
    }
  }

  private void answer(
      MethodDescriptor<byte[], byte[]> method,
      Codec codec,
      byte[] request,
      StreamObserver<byte[]> answers) {
    try {
      Message message = codec.request(request);
      if (message == null) {
        answers.onNext(ask(method, request));
      } else {
        Fault.Right asking =
            new Fault.Right() {
              @Override
              public Message ask(Message asked) {
                return codec.requireResponse(FaultyProxy.this.ask(method, asked.toByteArray()));
              }

              @Override
              public Others others() {
                return new Others(right);
              }
            };
        answers.onNext(fault.answer(message, asking).toByteArray());
      }
      answers.onCompleted();
    } catch (StatusRuntimeException e) {
      answers.onError(fault.error(e));
    }
  }

  private byte[] ask(MethodDescriptor<byte[], byte[]> method, byte[] request) {
    return ClientCalls.blockingUnaryCall(right, method, CallOptions.DEFAULT, request);
  }

  private StreamObserver<byte[]> connect(
      MethodDescriptor<byte[], byte[]> method,
      Codec codec,
      ServerCallStreamObserver<byte[]> answers) {
    Backwards backwards = new Backwards(codec, answers);
    StreamObserver<byte[]> requests =
        ClientCalls.asyncBidiStreamingCall(right.newCall(method, CallOptions.DEFAULT), backwards);
    answers.setOnCancelHandler(backwards::cancel);
    answers.setOnReadyHandler(backwards::goOn);
    return new StreamObserver<>() {
      @Override
      public void onNext(byte[] request) {
        Message message = codec.request(request);
        requests.onNext(message == null ? request : fault.asked(message).toByteArray());
      }

      @Override
      public void onError(Throwable failure) {
        backwards.cancel();
      }

      @Override
      public void onCompleted() {
        requests.onCompleted();
      }
    };
  }

  /**
   * Forwards responses to the client with backpressure. The next message is requested only when the
   * client is ready for it.
   */
  private final class Backwards implements ClientResponseObserver<byte[], byte[]> {
    private final Codec codec;
    private final ServerCallStreamObserver<byte[]> answers;
    // Written before the call begins, read afterwards.
    private @Nullable ClientCallStreamObserver<byte[]> call;

    /**
     * True if a message was forwarded and the next has not been requested. Any thread may access
     * this.
     */
    private final AtomicBoolean waiting = new AtomicBoolean();

    Backwards(Codec codec, ServerCallStreamObserver<byte[]> answers) {
      this.codec = codec;
      this.answers = answers;
    }

    void cancel() {
      if (call != null) {
        call.cancel("the client has gone", null);
      }
      goOn();
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<byte[]> requests) {
      call = requests;
      requests.disableAutoRequestWithInitial(1);
    }

    @Override
    public void onNext(byte[] response) {
      SlowReader slowReader = fault.slowReader();
      if (slowReader == SlowReader.DELAYS_OTHERS) {
        turn.acquireUninterruptibly();
      }
      if (slowReader != SlowReader.LOSES_MESSAGES || answers.isReady()) {
        for (Message message : fault.responses(codec.requireResponse(response))) {
          answers.onNext(message.toByteArray());
        }
      }
      waiting.set(true);
      goOn();
    }

    /** Requests the next message if the client has read the previous one. */
    void goOn() {
      boolean mayGoOn =
          fault.slowReader() == SlowReader.LOSES_MESSAGES
              || answers.isReady()
              || answers.isCancelled();
      if (mayGoOn && waiting.getAndSet(false)) {
        if (fault.slowReader() == SlowReader.DELAYS_OTHERS) {
          turn.release();
        }
        Objects.requireNonNull(call).request(1);
      }
    }

    @Override
    public void onError(Throwable failure) {
      if (!answers.isCancelled()) {
        answers.onError(fault.error(failure));
      }
    }

    @Override
    public void onCompleted() {
      answers.onCompleted();
    }
  }

  /**
   * Encodes and decodes a method's messages. {@code method} is null for a method outside the API.
   */
  private record Codec(@Nullable MethodDescriptor<?, ?> method) {
    /**
     * Returns null if the bytes are not a valid message. The server behind the proxy reports that
     * error.
     */
    @Nullable Message request(byte[] bytes) {
      if (method == null) {
        return null;
      }
      try {
        return (Message) method.parseRequest(new ByteArrayInputStream(bytes));
      } catch (StatusRuntimeException e) {
        return null;
      }
    }

    Message requireResponse(byte[] bytes) {
      if (method == null) {
        throw new IllegalStateException("not a method of the API");
      }
      return (Message) method.parseResponse(new ByteArrayInputStream(bytes));
    }
  }
}
