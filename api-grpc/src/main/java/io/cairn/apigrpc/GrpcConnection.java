// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc;

import io.cairn.apigrpc.call.CallDeadlines;
import io.cairn.apigrpc.call.CallEnvironment;
import io.cairn.apigrpc.call.GrpcStream;
import io.cairn.apigrpc.call.MethodTable;
import io.cairn.apigrpc.call.RequestHeaders;
import io.cairn.apigrpc.call.RequestMetadata;
import io.cairn.apigrpc.call.StatusMapping;
import io.cairn.apigrpc.wire.Reply;
import io.cairn.grpctls.TlsGate;
import io.cairn.http2.ConnectionMemory;
import io.cairn.http2.Endpoint;
import io.cairn.http2.ErrorCode;
import io.cairn.http2.HeaderBlock;
import io.cairn.http2.HeaderField;
import io.cairn.http2.Http2Stream;
import io.cairn.http2.grpc.GrpcHeaders;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Reason;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerMethodDefinition;
import io.netty.channel.Channel;
import java.util.List;

/** The connection of a gRPC client. It starts a call for each HTTP/2 stream. */
@OnLane("event loop of the connection")
public final class GrpcConnection implements Endpoint.Server {
  private static final HeaderBlock NO_MEMORY =
      GrpcHeaders.trailersOnly(StatusMapping.of(new Reason.ClientMemoryExhausted()));

  private final MethodTable methods;
  private final CallEnvironment environment;
  private final CallDeadlines deadlines;
  private final Attributes attributes;

  public GrpcConnection(Channel channel, MethodTable methods, CallEnvironment environment) {
    this.methods = methods;
    this.environment = environment;
    this.deadlines = new CallDeadlines(channel.eventLoop());
    this.attributes =
        Attributes.newBuilder()
            .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, channel.remoteAddress())
            .set(RequestMetadata.ADDRESS, RequestMetadata.format(channel.remoteAddress()))
            .set(RequestMetadata.IDENTITY, TlsGate.identityOf(channel))
            .set(RequestMetadata.MEMORY, ConnectionMemory.of(channel))
            .build();
  }

  @Override
  public void open(Http2Stream stream, List<HeaderField> fields) {
    RequestHeaders headers = RequestHeaders.parse(fields);
    if (headers == null) {
      stream.reset(ErrorCode.PROTOCOL_ERROR);
      return;
    }
    HeaderBlock refusal = headers.refusal();
    ServerMethodDefinition<Bytes, Reply> method = methods.find(headers.path());
    if (refusal != null) {
      stream.writeTrailers(refusal);
    } else if (method == null) {
      stream.writeTrailers(GrpcHeaders.trailersOnly(methods.refusalOf(headers.path())));
    } else {
      GrpcStream call = new GrpcStream(stream, method, attributes, headers);
      try {
        call.start(deadlines);
      } catch (RuntimeException | Error e) {
        call.close(environment.statusOf(e), new Metadata());
      }
    }
  }

  @Override
  public void refuse(Http2Stream stream, List<HeaderField> fields) {
    stream.writeTrailers(NO_MEMORY);
  }

  @Override
  public void failed(Throwable failure) {
    environment.report(failure);
  }

  @Override
  public void closed(String reason) {
    deadlines.close();
  }
}
