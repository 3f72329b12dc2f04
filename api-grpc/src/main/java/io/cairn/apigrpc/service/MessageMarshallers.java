// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.service;

import io.cairn.apigrpc.metrics.MethodMetrics;
import io.cairn.apigrpc.wire.Reply;
import io.cairn.spi.store.Bytes;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.MethodDescriptor.MethodType;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Creates gRPC method descriptors whose marshallers do not convert messages. A request is passed as
 * bytes, which the call decodes, and a response encodes itself.
 */
public final class MessageMarshallers {
  private static final Marshaller<Reply> REPLY =
      new AsBytes<>(Reply::toByteArray, Reply::of, Integer.MAX_VALUE);

  private MessageMarshallers() {}

  /**
   * Returns the descriptor of a method, which also holds the method's counters. A compressed
   * request is inflated to at most {@code messageBytesMax} + 1 bytes, so that the call can detect
   * an oversized request.
   */
  public static MethodDescriptor<Bytes, Reply> descriptor(
      String path, MethodType type, @Nullable MethodMetrics metrics, int messageBytesMax) {
    return MethodDescriptor.newBuilder(
            new AsBytes<Bytes>(Bytes::toByteArray, Bytes::of, messageBytesMax + 1), REPLY)
        .setType(type)
        .setFullMethodName(path)
        .setSchemaDescriptor(metrics)
        .build();
  }

  private record AsBytes<T>(
      Function<T, byte[]> encoder, Function<byte[], T> decoder, int inflatedBytesMax)
      implements Marshaller<T> {
    @Override
    public InputStream stream(T message) {
      return new ByteArrayInputStream(encoder.apply(message));
    }

    @Override
    public T parse(InputStream stream) {
      try {
        return decoder.apply(
            stream.readNBytes(
                stream instanceof KnownLength ? stream.available() : inflatedBytesMax));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
