// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc;

/** The implementations of HTTP/2 and gRPC on which a {@link GrpcTransport} can run. */
enum Http2Server {
  /** Cairn's own implementation, in the module {@code http2}. */
  BUILT_IN,
  /** The Netty server of grpc-java. */
  GRPC_JAVA
}
