// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import io.cairn.http2.HeaderField;
import io.cairn.http2.Http2Stream;
import io.cairn.http2.grpc.GrpcHeaders;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.netty.channel.Channel;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The stream of another member's {@link CallBack}, on which a {@link Link} sends. */
@OnLane("peer-network")
final class AdoptedStream implements LinkStream, OutgoingCall.Listener {
  private final Link link;
  private final NetworkLoop loop;
  private final OutgoingCall call;

  /** Responds to {@code member} with this member's handshake. */
  AdoptedStream(
      Link link, PeerEnvironment environment, long member, Channel connection, Http2Stream stream) {
    this.link = link;
    this.loop = environment.loop();
    this.call =
        new OutgoingCall(
            loop,
            environment.options(),
            GrpcHeaders.response(PeerMethods.hello(environment.handshakeFor(member))),
            this);
    call.adopt(connection, stream);
  }

  @Override
  public OutgoingCall call() {
    return call;
  }

  @Override
  public void close() {
    call.close();
  }

  @Override
  public void onHandshake(List<HeaderField> headers) {
    throw new IllegalStateException("a caller sends no response headers");
  }

  @Override
  public void received(Bytes batch) {
    loop.run(() -> link.onFrame(this, batch));
  }

  @Override
  public void writable() {
    loop.run(() -> link.ready(this));
  }

  @Override
  public void ended(String reason, @Nullable Rejection rejection) {
    link.ended(this, reason, rejection);
  }
}
