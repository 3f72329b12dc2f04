// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.tracing;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.common.export.GrpcResponse;
import io.opentelemetry.sdk.common.export.GrpcSender;
import io.opentelemetry.sdk.common.export.GrpcSenderConfig;
import io.opentelemetry.sdk.common.export.GrpcStatusCode;
import io.opentelemetry.sdk.common.export.MessageWriter;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Sends the OpenTelemetry SDK's messages with the gRPC client that the server already has.
 * Otherwise the SDK would need another HTTP client.
 */
final class CollectorConnection implements GrpcSender {
  private static final MethodDescriptor.Marshaller<byte[]> BYTES =
      new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(byte[] message) {
          return new ByteArrayInputStream(message);
        }

        @Override
        public byte[] parse(InputStream message) {
          try {
            return message.readAllBytes();
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        }
      };

  private final ManagedChannel channel;
  private final MethodDescriptor<byte[], byte[]> method;
  private final long timeoutNanos;

  /** Creates a plaintext channel, which connects when the first message is sent. */
  CollectorConnection(GrpcSenderConfig config) {
    Metadata headers = new Metadata();
    config
        .getHeadersSupplier()
        .get()
        .forEach((name, values) -> values.forEach(value -> headers.put(header(name), value)));
    this.channel =
        NettyChannelBuilder.forTarget(config.getEndpoint().getAuthority())
            .usePlaintext()
            .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
            .build();
    this.method =
        MethodDescriptor.newBuilder(BYTES, BYTES)
            .setType(MethodType.UNARY)
            .setFullMethodName(config.getFullMethodName())
            .build();
    this.timeoutNanos = config.getTimeout().toNanos();
  }

  static Metadata.Key<String> header(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  private static final class Response implements GrpcResponse {
    private final Status status;
    private final byte[] message;

    Response(Status status, byte[] message) {
      this.status = status;
      this.message = message;
    }

    @Override
    public GrpcStatusCode getStatusCode() {
      return GrpcStatusCode.fromValue(status.getCode().value());
    }

    @Override
    public String getStatusDescription() {
      return String.valueOf(status.getDescription());
    }

    @Override
    public byte[] getResponseMessage() {
      return message;
    }
  }

  @Override
  public void send(
      MessageWriter message, Consumer<GrpcResponse> onResponse, Consumer<Throwable> onError) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(message.getContentLength());
    try {
      message.writeMessage(bytes);
    } catch (IOException e) {
      onError.accept(e);
      return;
    }
    CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(timeoutNanos, TimeUnit.NANOSECONDS);
    ClientCalls.asyncUnaryCall(
        channel.newCall(method, options),
        bytes.toByteArray(),
        new StreamObserver<>() {
          private byte[] response = new byte[0];

          @Override
          public void onNext(byte[] value) {
            response = value;
          }

          @Override
          public void onError(Throwable failure) {
            onResponse.accept(new Response(Status.fromThrowable(failure), response));
          }

          @Override
          public void onCompleted() {
            onResponse.accept(new Response(Status.OK, response));
          }
        });
  }

  @Override
  public CompletableResultCode shutdown() {
    channel.shutdownNow();
    return CompletableResultCode.ofSuccess();
  }
}
