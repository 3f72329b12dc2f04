// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.http2.HeaderField;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.network.PeerNetwork.Channel;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A call on behalf of a member that cannot connect to this one. After the handshakes, the roles are
 * swapped: the other member's {@link Link} sends, and an {@link Inbound} takes over this end.
 */
@OnLane("peer-network")
final class CallBack implements OutgoingCall.Listener {
  private final PeerEnvironment environment;
  private final Peer peer;
  private final Channel channel;
  private final OutgoingCall call;

  /**
   * Begins to connect.
   *
   * @throws IOException if the URL requires TLS and this member has no certificate
   */
  CallBack(
      PeerEnvironment environment,
      Peer peer,
      Channel channel,
      PeerUrl url,
      InetSocketAddress address)
      throws IOException {
    this.environment = environment;
    this.peer = peer;
    this.channel = channel;
    List<HeaderField> headers =
        List.of(
            PeerMethods.hello(environment.handshakeFor(peer.id())),
            environment.key().presented(),
            PeerMethods.CALLS_BACK);
    this.call = environment.dialer().call(url, address, PeerMethods.of(channel), headers, this);
  }

  boolean isClosed() {
    return call.isClosed();
  }

  void close() {
    call.close();
  }

  @Override
  public void onHandshake(List<HeaderField> headers) {
    try {
      Handshake handshake = PeerMethods.handshakeIn(headers, "it sent no handshake");
      if (peer.rejectionFor(handshake) == null) {
        boolean isFirst = peer.inbounds().stream().noneMatch(Inbound::isCallBack);
        peer.accepted(
            channel,
            Inbound.calledBack(environment, peer, channel, call),
            MemberIncarnation.of(handshake));
        if (isFirst) {
          warn();
        }
        return;
      }
    } catch (MalformedInput _) {
      // This member's own link goes to the same address, and reports what is wrong there.
    }
    close();
  }

  private void warn() {
    environment
        .log()
        .warn(
            "a remote peer could not connect to this member, which has called back instead",
            environment.between(
                peer.id(),
                field(
                    "advertise-peer-urls",
                    String.join(",", environment.options().advertisedUrls())),
                field(
                    "remedy", "The peer's log has the cause. Check these URLs and the network.")));
  }

  @Override
  public void received(Bytes batch) {}

  @Override
  public void writable() {}

  /** The other member asks again if it still needs the call. */
  @Override
  public void ended(String reason, @Nullable Rejection rejection) {}
}
