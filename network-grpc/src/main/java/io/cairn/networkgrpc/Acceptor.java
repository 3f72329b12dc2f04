// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.http2.HeaderField;
import io.cairn.http2.Http2Stream;
import io.cairn.http2.grpc.GrpcHeaders;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.network.PeerNetwork.Channel;
import io.cairn.spi.network.PeerNetwork.Refusal;
import io.grpc.Status;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Accepts streams that other members open, or rejects them with a reason. */
@OnLane("peer-network")
final class Acceptor {
  /** The number of callers whose last rejection is remembered. */
  private static final int REFUSED_MAX = 64;

  private final PeerEnvironment environment;
  private final PeerTable table;
  private final HandshakeValidator handshakeValidator;

  /** The last rejection of each caller; logged when it changes, not at each attempt. */
  private final Map<String, Rejection> refused = new Refused();

  Acceptor(PeerEnvironment environment, PeerTable table) {
    this.environment = environment;
    this.table = table;
    this.handshakeValidator =
        new HandshakeValidator(environment.self(), table, environment.callbacks());
  }

  /** Accepts or rejects a new stream, which comes from the host {@code address}. */
  void accept(Channel channel, Http2Stream stream, List<HeaderField> headers, String address) {
    Handshake handshake;
    try {
      handshake = PeerMethods.handshakeIn(headers, "it sent no handshake");
    } catch (MalformedInput e) {
      refuse(stream, address, address, new Rejection(Refusal.UNINTELLIGIBLE, e.reason()));
      return;
    }
    String caller = Long.toHexString(handshake.from());
    Rejection rejection = handshakeValidator.judge(handshake);
    if (rejection != null) {
      refuse(stream, address, caller, rejection);
      return;
    }
    Peer known = table.find(handshake.from());
    Peer peer = known == null ? table.meet(handshake.from(), environment) : known;
    if (peer == null) {
      stream.writeTrailers(
          GrpcHeaders.trailersOnly(
              Status.RESOURCE_EXHAUSTED.withDescription("too many unknown members are connected")));
      return;
    }
    refused.remove(caller);
    if (known != null) {
      known.answerAt(handshake.urls());
    }
    Inbound inbound = new Inbound(environment, peer, channel, stream);
    peer.accepted(channel, inbound, MemberIncarnation.of(handshake));
    if (known == null) {
      // After the stream is registered, so that the peer is not removed if connecting back fails.
      peer.reach(handshake.urls());
    }
    inbound.open();
  }

  private void refuse(Http2Stream stream, String address, String caller, Rejection rejection) {
    if (!rejection.equals(refused.put(caller, rejection))) {
      environment
          .log()
          .warn(
              rejection.refusal() == Refusal.REMOVED
                  ? "rejected stream from remote peer because it was removed"
                  : "rejected stream from remote peer",
              field("local-member-id", Long.toHexString(environment.self().memberId())),
              field("remote-peer-id", caller),
              field("remote-address", address),
              field("refusal", rejection.refusal().name()),
              field("error", rejection.text()));
    }
    stream.writeTrailers(GrpcHeaders.trailersOnly(rejection.status(), rejection.trailer()));
  }

  private static final class Refused extends LinkedHashMap<String, Rejection> {
    private static final long serialVersionUID = 1L;

    @Override
    protected boolean removeEldestEntry(Map.Entry<String, Rejection> eldest) {
      return size() > REFUSED_MAX;
    }
  }
}
