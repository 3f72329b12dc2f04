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
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Accepts streams that other members open, or rejects them with a reason. */
@OnLane("peer-network")
final class Acceptor {
  /** The number of callers whose last rejection is remembered. */
  private static final int REFUSED_MAX = 64;

  private final PeerEnvironment environment;
  private final PeerTable table;
  private final HandshakeValidator handshakeValidator;

  /**
   * The last rejection of each caller. A rejection is logged only if it differs from the previous
   * one.
   */
  private final Map<String, Rejection> refused = new Refused();

  Acceptor(PeerEnvironment environment, PeerTable table) {
    this.environment = environment;
    this.table = table;
    this.handshakeValidator =
        new HandshakeValidator(
            environment.self(), table, environment.callbacks(), environment.key());
  }

  /**
   * Runs {@code next}, which accepts or rejects the stream. If the caller claims to be a member but
   * its key is unknown, this first asks at that member's peer URL.
   */
  void identify(Http2Stream stream, List<HeaderField> headers, String address, Runnable next) {
    Peer peer = findClaimed(headers);
    String key = HeaderField.find(headers, ClusterKey.KEY);
    if (peer == null || handshakeValidator.isProven(peer.id(), key)) {
      next.run();
      return;
    }
    Runnable resume =
        () -> {
          if (!stream.isClosed()) {
            next.run();
          } else if (!handshakeValidator.isProven(peer.id(), key)) {
            refuse(
                stream,
                address,
                Long.toHexString(peer.id()),
                handshakeValidator.unproven(peer.id()));
          }
        };
    var _ = peer.keys().inquireAbout(key).thenRun(() -> environment.loop().execute(resume));
  }

  private @Nullable Peer findClaimed(List<HeaderField> headers) {
    try {
      Handshake handshake = PeerMethods.handshakeIn(headers, "");
      return handshake.clusterId() == environment.self().clusterId()
          ? handshakeValidator.findListed(handshake.from())
          : null;
    } catch (MalformedInput _) {
      return null; // The stream is rejected next.
    }
  }

  /** The header by which a caller recognizes this member's keys. */
  HeaderField keyHashes() {
    return environment.key().hashes();
  }

  /**
   * Accepts or rejects a new stream, which comes from the host {@code address}.
   *
   * @return the stream if it is accepted
   */
  Optional<Inbound> accept(
      Channel channel, Http2Stream stream, List<HeaderField> headers, String address) {
    Handshake handshake = admit(stream, headers, address);
    if (handshake == null) {
      return Optional.empty();
    }
    Peer known = table.find(handshake.from());
    Peer peer = known == null ? table.meet(handshake.from(), environment) : known;
    if (peer == null) {
      // The member was removed after its handshake was checked. A second check rejects it.
      return accept(channel, stream, headers, address);
    }
    refused.remove(Long.toHexString(handshake.from()));
    if (known != null) {
      known.setAdvertisedUrls(handshake.urls());
    }
    Inbound inbound = new Inbound(environment, peer, channel, stream, this::limitUnknownCallers);
    peer.accepted(channel, inbound, MemberIncarnation.of(handshake));
    if (known == null) {
      // Register the peer's incoming stream first, and only then connect back. If a connection
      // attempt failed while no stream was registered, the peer would be removed.
      peer.reach(handshake.urls());
    }
    inbound.open();
    return Optional.of(inbound);
  }

  /** Gives the stream of a {@link CallBack} to its link, and returns whether the link needs it. */
  boolean acceptCallBack(
      Channel channel,
      io.netty.channel.Channel connection,
      Http2Stream stream,
      List<HeaderField> headers,
      String address) {
    Handshake handshake = admit(stream, headers, address);
    if (handshake == null) {
      return false;
    }
    Peer peer = table.find(handshake.from());
    if (peer != null
        && !table.isUnknown(peer)
        && peer.calledBack(channel, connection, stream, handshake)) {
      return true;
    }
    stream.writeTrailers(
        GrpcHeaders.trailersOnly(Status.UNAVAILABLE.withDescription("the call is not needed")));
    return false;
  }

  /** Returns the caller's handshake, or rejects the stream and returns null. */
  private @Nullable Handshake admit(Http2Stream stream, List<HeaderField> headers, String address) {
    Handshake handshake;
    try {
      handshake = PeerMethods.handshakeIn(headers, "it sent no handshake");
    } catch (MalformedInput e) {
      refuse(stream, address, address, new Rejection(Refusal.UNINTELLIGIBLE, e.reason()));
      return null;
    }
    String key = HeaderField.find(headers, ClusterKey.KEY);
    Rejection rejection = handshakeValidator.judge(handshake, key);
    if (rejection != null) {
      refuse(stream, address, Long.toHexString(handshake.from()), rejection);
      if (isUnknownMember(handshake)) {
        environment.callbacks().unknownCallers.called(handshake.from(), address);
      }
      return null;
    }
    environment.key().adoptIfOlder(Objects.requireNonNull(key));
    return handshake;
  }

  private boolean isUnknownMember(Handshake caller) {
    return caller.clusterId() == environment.self().clusterId()
        && caller.from() != environment.self().memberId()
        && handshakeValidator.findListed(caller.from()) == null
        && !table.isForgotten(caller.from());
  }

  /** Whether {@code stream} is open and comes from a member in the member list. */
  boolean isOfMember(Inbound stream) {
    return !stream.isClosed() && !table.isUnknown(stream.peer());
  }

  /**
   * Limits how much input is buffered for callers that are not in the member list. Together, these
   * callers may buffer only as much as a single stream. If new data on the stream {@code grown}
   * takes them over the limit, their other streams are closed as needed. A caller that stalls in
   * the middle of a batch therefore cannot block a real member.
   */
  private void limitUnknownCallers(Inbound grown) {
    if (!table.isUnknown(grown.peer())) {
      return;
    }
    long room = BatchStream.bufferedBytesMax(environment.options()) - grown.bufferedBytes();
    for (Peer caller : table.listUnknown().reversed()) {
      for (Inbound other : caller.inbounds()) {
        if (other == grown || other.bufferedBytes() == 0) {
          continue;
        }
        if (other.bufferedBytes() <= room) {
          room -= other.bufferedBytes();
        } else {
          other.close("peers that are not in the member list have exceeded their memory limit");
        }
      }
    }
  }

  private void refuse(Http2Stream stream, String address, String caller, Rejection rejection) {
    if (rejection.equals(HandshakeValidator.UNDECIDED)) {
      stream.writeTrailers(
          GrpcHeaders.trailersOnly(Status.UNAVAILABLE.withDescription(rejection.text())));
      return;
    }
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
