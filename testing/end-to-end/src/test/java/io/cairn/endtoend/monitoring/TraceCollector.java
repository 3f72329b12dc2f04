// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.monitoring;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Receives spans as an OpenTelemetry collector does, and decodes the OTLP messages by field number.
 */
final class TraceCollector implements AutoCloseable {
  private static final MethodDescriptor.Marshaller<byte[]> BYTES =
      new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(byte[] value) {
          return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
          try {
            return stream.readAllBytes();
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        }
      };

  private final List<Span> spans = new CopyOnWriteArrayList<>();
  private final Server server;

  /** The headers of each call. */
  final List<String> headers = new CopyOnWriteArrayList<>();

  /** The fields of a span that tests check. IDs are hexadecimal. */
  record Span(String trace, String id, String parent, String name, String encoded) {}

  TraceCollector() throws IOException {
    this.server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addStreamTracerFactory(
                new ServerStreamTracer.Factory() {
                  @Override
                  public ServerStreamTracer newServerStreamTracer(
                      String method, Metadata received) {
                    headers.add(received.toString());
                    return new ServerStreamTracer() {};
                  }
                })
            .addService(
                ServerServiceDefinition.builder(
                        "opentelemetry.proto.collector.trace.v1.TraceService")
                    .addMethod(
                        MethodDescriptor.newBuilder(BYTES, BYTES)
                            .setType(MethodType.UNARY)
                            .setFullMethodName(
                                "opentelemetry.proto.collector.trace.v1.TraceService/Export")
                            .build(),
                        ServerCalls.asyncUnaryCall((request, answer) -> {
                          take(request);
                          answer.onNext(new byte[0]);
                          answer.onCompleted();
                        }))
                    .build())
            .build()
            .start();
  }

  /** Returns the value for {@code --distributed-tracing-address}. */
  String address() {
    return "127.0.0.1:" + server.getPort();
  }

  List<Span> spans() {
    return List.copyOf(spans);
  }

  List<Span> spansOf(String trace) {
    return spans.stream().filter(span -> span.trace().equals(trace)).toList();
  }

  private void take(byte[] request) {
    try {
      for (UnknownFieldSet resource : messages(UnknownFieldSet.parseFrom(request), 1)) {
        for (UnknownFieldSet scope : messages(resource, 2)) {
          for (UnknownFieldSet span : messages(scope, 2)) {
            spans.add(
                new Span(
                    hex(span, 1),
                    hex(span, 2),
                    hex(span, 4),
                    bytes(span, 5).toStringUtf8(),
                    bytes(resource, 1).concat(span.toByteString()).toStringUtf8()));
          }
        }
      }
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("a request is no message", e);
    }
  }

  private static List<UnknownFieldSet> messages(UnknownFieldSet from, int field)
      throws InvalidProtocolBufferException {
    List<UnknownFieldSet> messages = new CopyOnWriteArrayList<>();
    for (ByteString message : from.getField(field).getLengthDelimitedList()) {
      messages.add(UnknownFieldSet.parseFrom(message));
    }
    return messages;
  }

  private static ByteString bytes(UnknownFieldSet from, int field) {
    List<ByteString> values = from.getField(field).getLengthDelimitedList();
    return values.isEmpty() ? ByteString.EMPTY : values.getFirst();
  }

  private static String hex(UnknownFieldSet from, int field) {
    return HexFormat.of().formatHex(bytes(from, field).toByteArray());
  }

  @Override
  public void close() {
    server.shutdownNow();
  }
}
