// SPDX-License-Identifier: Apache-2.0
/** The Java API. The build adds this descriptor after it has copied the libraries into the jar. */
module io.cairn.client {
  requires transitive io.cairn.spi;
  requires transitive io.opentelemetry.api;
  requires io.opentelemetry.context;
  requires java.logging;
  requires jdk.unsupported;

  exports io.cairn.client;
  exports io.cairn.client.recipes;

  uses io.cairn.shaded.io.grpc.LoadBalancerProvider;
  uses io.cairn.shaded.io.grpc.NameResolverProvider;

  provides io.cairn.shaded.io.grpc.LoadBalancerProvider with
      io.cairn.shaded.io.grpc.internal.PickFirstLoadBalancerProvider;
  provides io.cairn.shaded.io.grpc.NameResolverProvider with
      io.cairn.shaded.io.grpc.internal.DnsNameResolverProvider;
}
