// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.protocol;

import io.grpc.MethodDescriptor;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/** Messages as raw bytes, for calls that a generated stub would not make. */
public final class RawMessages {
  /** Passes bytes unchanged. */
  public static final MethodDescriptor.Marshaller<byte[]> AS_THEY_ARE =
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

  private RawMessages() {}

  /**
   * Returns a descriptor for the unary gRPC method at {@code path}, such as {@code
   * etcdserverpb.KV/Put}.
   */
  public static MethodDescriptor<byte[], byte[]> unary(String path) {
    return method(path, MethodDescriptor.MethodType.UNARY);
  }

  /** Returns a descriptor for the gRPC method with the given path and type. */
  public static MethodDescriptor<byte[], byte[]> method(
      String path, MethodDescriptor.MethodType type) {
    return MethodDescriptor.newBuilder(AS_THEY_ARE, AS_THEY_ARE)
        .setType(type)
        .setFullMethodName(path)
        .build();
  }
}
