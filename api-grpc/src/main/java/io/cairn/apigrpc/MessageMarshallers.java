// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc;

import io.cairn.apigrpc.wire.Reply;
import io.cairn.spi.store.Bytes;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.MethodDescriptor.MethodType;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.function.Function;

/**
 * Describes methods in gRPC's terms. The transports pass messages as they are: a request is its
 * bytes, which the call decodes, and a response writes itself.
 */
final class MessageMarshallers {
  private static final Marshaller<Bytes> REQUEST = new AsBytes<>(Bytes::toByteArray, Bytes::of);
  private static final Marshaller<Reply> REPLY = new AsBytes<>(Reply::toByteArray, Reply::of);

  private MessageMarshallers() {}

  /** The descriptor of a method, whose calls find their counters in it. */
  static MethodDescriptor<Bytes, Reply> descriptor(
      String path, MethodType type, MethodMetrics metrics) {
    return MethodDescriptor.newBuilder(REQUEST, REPLY)
        .setType(type)
        .setFullMethodName(path)
        .setSchemaDescriptor(metrics)
        .build();
  }

  private record AsBytes<T>(Function<T, byte[]> encoder, Function<byte[], T> decoder)
      implements Marshaller<T> {
    @Override
    public InputStream stream(T message) {
      return new ByteArrayInputStream(encoder.apply(message));
    }

    @Override
    public T parse(InputStream stream) {
      try {
        return decoder.apply(stream.readAllBytes());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
