// SPDX-License-Identifier: Apache-2.0
package io.cairn.training;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.stub.MetadataUtils;
import java.util.concurrent.TimeUnit;

/** Adds the deadline and the metadata that etcd's Go client sets on its calls. */
final class EtcdClientHeaders implements ClientInterceptor {
  private final ClientInterceptor metadata;

  EtcdClientHeaders() {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("client-api-version", Metadata.ASCII_STRING_MARSHALLER), "3.7");
    headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
    metadata = MetadataUtils.newAttachHeadersInterceptor(headers);
  }

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    return metadata.interceptCall(method, options.withDeadlineAfter(1, TimeUnit.HOURS), next);
  }
}
