// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc;

import io.cairn.apigrpc.http2.ErrorCode;
import io.cairn.apigrpc.http2.HeaderBlock;
import io.cairn.apigrpc.http2.HeaderField;
import io.cairn.apigrpc.http2.Http2Connection;
import io.cairn.apigrpc.http2.Http2Options;
import io.cairn.apigrpc.http2.Http2Stream;
import io.cairn.apigrpc.wire.Reply;
import io.cairn.grpctls.TlsGate;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ServerMethodDefinition;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.DecoderException;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The connection of a gRPC client: begins a call for each HTTP/2 stream. */
@OnLane("event loop of the connection")
final class GrpcConnection extends ChannelDuplexHandler implements Http2Connection.Handler {
  private final MethodTable methods;
  private final CallEnvironment environment;
  private final Http2Options options;
  private final CallDeadlines deadlines;
  private final Attributes attributes;
  private @Nullable Http2Connection http2;

  GrpcConnection(
      Channel channel, MethodTable methods, CallEnvironment environment, Http2Options options) {
    this.methods = methods;
    this.environment = environment;
    this.options = options;
    this.deadlines = new CallDeadlines(channel.eventLoop());
    this.attributes =
        Attributes.newBuilder()
            .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, channel.remoteAddress())
            .set(RequestMetadata.IDENTITY, TlsGate.identityOf(channel))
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
      stream.writeTrailers(ResponseHeaders.trailersOnly(methods.refusalOf(headers.path())));
    } else {
      new GrpcStream(stream, method, attributes).start(headers, deadlines);
    }
  }

  @Override
  public void failed(Throwable failure) {
    environment.report(failure);
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    http2 = new Http2Connection(context, options, this);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object bytes) {
    http2().read((ByteBuf) bytes);
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    http2().flush();
  }

  /** Calls in progress are completed first. */
  @Override
  public void close(ChannelHandlerContext context, ChannelPromise promise) {
    var _ = context.channel().closeFuture().addListener(_ -> promise.trySuccess());
    http2().drain();
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    if (http2 != null) {
      http2.closed();
    }
    deadlines.close();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    // Broken sockets and TLS records are the usual ways in which clients disappear.
    if (!(cause instanceof IOException || cause instanceof DecoderException)) {
      failed(cause);
    }
    var _ = context.close();
  }

  private Http2Connection http2() {
    return Objects.requireNonNull(http2);
  }
}
