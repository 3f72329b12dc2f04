// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.remote;

import io.cairn.spi.store.Bytes;
import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/**
 * A method of etcd's API.
 *
 * @param isRepeatable whether a request may be sent again although it may have been executed
 * @param responseBytesMax the size above which a response is refused with {@code AnswerTooLarge}
 */
record Rpc(MethodDescriptor<Bytes, Bytes> method, boolean isRepeatable, int responseBytesMax) {
  static Rpc read(String name) {
    return of(name, MethodType.UNARY, true);
  }

  static Rpc write(String name) {
    return of(name, MethodType.UNARY, false);
  }

  static Rpc of(String name, MethodType type, boolean isRepeatable) {
    Verbatim bytes = new Verbatim();
    return new Rpc(
        MethodDescriptor.newBuilder(bytes, bytes)
            .setType(type)
            .setFullMethodName(name.startsWith("cairn.") ? name : "etcdserverpb." + name)
            .build(),
        isRepeatable,
        Integer.MAX_VALUE);
  }

  Rpc withResponseBytesMax(int bytes) {
    return new Rpc(method, isRepeatable, bytes);
  }

  private static final class Verbatim implements MethodDescriptor.Marshaller<Bytes> {
    @Override
    public InputStream stream(Bytes message) {
      return new Outgoing(message);
    }

    @Override
    public Bytes parse(InputStream stream) {
      try {
        if (!(stream instanceof KnownLength)) {
          return Bytes.of(stream.readAllBytes());
        }
        byte[] message = new byte[stream.available()];
        return Bytes.of(message, 0, stream.readNBytes(message, 0, message.length));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /** Lets gRPC copy a message without allocating a buffer for the transfer. */
  private static final class Outgoing extends ByteArrayInputStream implements Drainable {
    Outgoing(Bytes message) {
      super(message.array(), message.offset(), message.length());
    }

    @Override
    public int drainTo(OutputStream target) throws IOException {
      int length = count - pos;
      target.write(buf, pos, length);
      pos = count;
      return length;
    }
  }
}
