// SPDX-License-Identifier: Apache-2.0
/** The Java API for a cluster of Cairn or etcd, and for embedded stores. */
@org.jspecify.annotations.NullMarked
@SuppressWarnings("requires-transitive-automatic") // OpenTelemetry has a stable module name.
module io.cairn.client {
  requires transitive io.cairn.spi;
  requires transitive io.opentelemetry.api;
  requires io.grpc;
  requires io.opentelemetry.context;

  // gRPC's automatic modules cannot declare that they need these.
  requires com.google.common;
  requires java.logging;
  requires jdk.unsupported;

  // Either transport will do.
  requires static io.grpc.netty;
  requires static io.grpc.netty.shaded;
  requires static io.netty.common;
  requires static io.netty.handler;
  requires static io.netty.transport;

  exports io.cairn.client;
}
