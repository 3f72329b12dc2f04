// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.http2.Http2Stream;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.spi.network.PeerNetwork.Channel;
import io.cairn.spi.network.PeerNetwork.Refusal;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Represents another member, and holds the outgoing links and incoming streams for that member.
 *
 * <p>This class is confined to the network's event loop, except for the methods that say otherwise.
 */
@OnLane("peer-network")
final class Peer {
  private final long id;
  private final PeerEnvironment environment;
  private final Map<Channel, Link> links = new EnumMap<>(Channel.class);
  private final PendingRequests pendingRequests;
  private final KeysOfPeer keys;
  private final Map<Channel, Inbound> inbounds = new EnumMap<>(Channel.class);
  private final Map<Channel, CallBack> callBacks = new EnumMap<>(Channel.class);
  private final Consumer<Peer> whenUnheard;
  private final PeerMetrics metrics = new PeerMetrics();
  private @Nullable MemberIncarnation memberIncarnation;

  /** A later start of the member that has called while the current process was connected. */
  private @Nullable MemberIncarnation rival;

  private long pongsSinceRival;

  /** Whether the watcher has been notified that there is no connection. */
  private boolean isLost;

  /** Whether a stream is being accepted and has not been added to {@link #inbounds} yet. */
  private boolean isAccepting;

  /** Whether the member has sent anything since the last call to {@link #takeHeard}. */
  private boolean isHeard;

  /** Why the member was asked to call back; null if it was not, or a dial has since succeeded. */
  private @Nullable String unreachable;

  private boolean hasLoggedInactive;
  private @Nullable Rejection rejection;

  // The time at which the member became connected, or null while it is disconnected. The event loop
  // writes this field, and any thread may read it. It need not be consistent with other fields.
  private volatile @Nullable Long connectedSince;

  // The time at which the connection was lost, or this object was created. The event loop writes
  // this field before it clears connectedSince, and any thread may read it.
  private volatile long disconnectedSince;

  /**
   * Creates a peer that is not connected yet.
   *
   * @param whenUnheard called when the last stream from the member has ended. It may be called more
   *     than once
   */
  Peer(long id, PeerEnvironment environment, Consumer<Peer> whenUnheard) {
    this.id = id;
    this.environment = environment;
    this.disconnectedSince = environment.time().nanos();
    this.whenUnheard = whenUnheard;
    this.pendingRequests = new PendingRequests(environment);
    this.keys = new KeysOfPeer(environment);
    for (Channel channel : Channel.values()) {
      links.put(channel, new Link(environment, this, channel));
    }
  }

  @OnLane("any")
  long id() {
    return id;
  }

  /** Returns the traffic counters for this peer. */
  @OnLane("any")
  PeerMetrics metrics() {
    return metrics;
  }

  /** Returns how many outgoing messages for this peer have been dropped. */
  @OnLane("any")
  long dropped() {
    return links.values().stream().mapToLong(Link::dropped).sum();
  }

  @OnLane("any")
  private Link link(Channel channel) {
    return Objects.requireNonNull(links.get(channel));
  }

  /** The open streams from the member. */
  List<Inbound> inbounds() {
    return List.copyOf(inbounds.values());
  }

  KeysOfPeer keys() {
    return keys;
  }

  PendingRequests requests() {
    return pendingRequests;
  }

  /** Queues a message for sending, or drops it if the link cannot accept it. */
  @OnLane("any")
  void send(Channel channel, Bytes message) {
    var _ = link(channel).offer(Frame.message(message));
  }

  /** Sends a request. */
  @OnLane("any")
  void request(Bytes request, long timeoutNanos, CompletableFuture<Bytes> response) {
    environment
        .loop()
        .execute(() -> pendingRequests.ask(link(Channel.KERNEL), request, timeoutNanos, response));
  }

  /** How long there has been no connection; 0 if there is one. */
  @OnLane("any")
  long disconnectedNanos() {
    return connectedSince == null ? environment.time().nanos() - disconnectedSince : 0;
  }

  /** How long the connection has been up. */
  @OnLane("any")
  long connectedNanos() {
    Long since = connectedSince;
    return since == null ? PeerNetwork.DISCONNECTED : environment.time().nanos() - since;
  }

  /** Sets the addresses of the member; invalid ones are reported and skipped. */
  void reach(List<String> urls) {
    List<PeerUrl> usable = usable(urls);
    keys.reach(usable);
    for (Link link : links.values()) {
      link.reach(usable);
    }
  }

  /** Records the URLs that the member advertises while it connects. */
  void setAdvertisedUrls(List<String> urls) {
    List<PeerUrl> usable = usable(urls);
    for (Link link : links.values()) {
      link.setAdvertisedUrls(usable);
    }
  }

  private List<PeerUrl> usable(List<String> urls) {
    List<PeerUrl> usable = new ArrayList<>();
    for (String url : urls) {
      try {
        usable.add(PeerUrl.parse(url));
      } catch (IllegalArgumentException e) {
        environment
            .log()
            .warn(
                "cannot use a peer URL",
                environment.between(id, field("error", String.valueOf(e.getMessage()))));
      }
    }
    return usable;
  }

  /** Returns the reason to reject the member's handshake, or null if the handshake is accepted. */
  @Nullable String rejectionFor(Handshake handshake) {
    PeerIdentity self = environment.self();
    if (handshake.clusterId() != self.clusterId()) {
      return "the member belongs to cluster " + Long.toHexString(handshake.clusterId());
    }
    if (handshake.from() != id || handshake.to() != self.memberId()) {
      return "the address belongs to member " + Long.toHexString(handshake.from());
    }
    return environment
        .callbacks()
        .gate
        .refuses(id, handshake.incarnation(), handshake.boot(), handshake.evidence());
  }

  /**
   * Rejects a later start of the member while its current process is connected. After a restart,
   * the old connection soon fails, and the caller's next attempt succeeds. If the old process keeps
   * responding, the caller runs on a copy of the data directory.
   */
  @Nullable Rejection rejectionOfRival(MemberIncarnation caller) {
    MemberIncarnation current = memberIncarnation;
    if (connectedSince == null
        || current == null
        || caller.incarnation() != current.incarnation()
        || caller.boot() <= current.boot()) {
      return null;
    }
    if (!caller.equals(rival)) {
      rival = caller;
      pongsSinceRival = 0;
    }
    return hasRival()
        ? new Rejection(
            Refusal.OTHER_MEMBER,
            "an earlier process of member %x is still connected".formatted(id))
        : new Rejection(
            Refusal.UNWELCOME,
            "member %x is running elsewhere, so this data directory is a copy".formatted(id));
  }

  /** Asks the member to call back, if its own consensus stream is open. */
  void unreachable(String reason) {
    Inbound inbound = inbounds.get(Channel.CONSENSUS);
    if (inbound != null && inbound.askToCallBack()) {
      unreachable = reason;
    }
  }

  /** Called when a dial has succeeded. */
  void reached() {
    unreachable = null;
  }

  /** Offers the stream of the member's {@link CallBack} to a link, if this member has asked. */
  boolean calledBack(
      Channel channel,
      io.netty.channel.Channel connection,
      Http2Stream stream,
      Handshake handshake) {
    String reason = unreachable;
    boolean isFirst = links.values().stream().noneMatch(Link::isCalledBack);
    if (reason == null || !link(channel).adopt(connection, stream, handshake)) {
      return false;
    }
    if (isFirst) {
      environment
          .log()
          .warn(
              "could not connect to a remote peer, which has called back instead",
              environment.between(
                  id,
                  field("error", reason),
                  field(
                      "remedy", "Check that member's peer URL and certificate, and the network.")));
    }
    return true;
  }

  /** Calls the member on each channel that has no such call, because it cannot connect. */
  void callBack(PeerUrl url, InetSocketAddress address) throws IOException {
    callBacks.values().removeIf(CallBack::isClosed);
    for (Channel channel : Channel.values()) {
      if (!callBacks.containsKey(channel)) {
        callBacks.put(channel, new CallBack(environment, this, channel, url, address));
      }
    }
  }

  /** Whether the member has ever asked this one to call back. */
  boolean needsCallBack() {
    return !callBacks.isEmpty();
  }

  /** Whether a later start of the member waits to learn if this process still responds. */
  boolean hasRival() {
    // The first pong may have been sent before the caller started.
    return rival != null && pongsSinceRival < 2;
  }

  /** Called when the member has responded to a ping. */
  void onPong() {
    pongsSinceRival++;
  }

  /** Whether the member should learn that its consensus stream is silent. */
  boolean isSilentAfterPong() {
    Inbound inbound = inbounds.get(Channel.CONSENSUS);
    return inbound != null && inbound.isSilentAfterPong();
  }

  /** Called when the member reports that this member's consensus stream is silent. */
  void reportedSilent() {
    link(Channel.CONSENSUS).reportedSilent();
  }

  /** Called when a stream that the member opened has been accepted. */
  void accepted(Channel channel, Inbound inbound, MemberIncarnation caller) {
    isAccepting = true;
    var _ = meet(caller, null);
    isAccepting = false;
    replaceInbound(channel, inbound);
    links.values().forEach(channel == Channel.CONSENSUS ? Link::dialNow : Link::skipBackoff);
  }

  /**
   * Records the identity of the member's current process. If the member has restarted, its old
   * streams are closed before any message from the new process is handled.
   *
   * @param via the link that connected to the process. That link stays open
   * @return whether the process is new. If so, the watcher has been notified
   */
  private boolean meet(MemberIncarnation now, @Nullable Link via) {
    MemberIncarnation before = memberIncarnation;
    if (now.equals(before)) {
      return false;
    }
    memberIncarnation = now;
    for (Channel channel : Channel.values()) {
      replaceInbound(channel, null);
    }
    if (before != null) {
      for (Link link : links.values()) {
        if (link != via) {
          link.giveUp("the member has restarted");
        }
      }
    }
    environment.callbacks().watcher.connected(id, now.incarnation(), now.boot());
    return true;
  }

  private void replaceInbound(Channel channel, @Nullable Inbound inbound) {
    Inbound old = inbound == null ? inbounds.remove(channel) : inbounds.put(channel, inbound);
    if (old != null) {
      old.close("the member has opened another stream");
    }
  }

  /** Called when the member has sent something. */
  void heard() {
    isHeard = true;
  }

  /** Whether the member has sent anything since the last call. */
  boolean takeHeard() {
    boolean wasHeard = isHeard;
    isHeard = false;
    return wasHeard;
  }

  /** Called when a stream from the member has ended. */
  void ended(Channel channel, Inbound inbound) {
    if (inbounds.remove(channel, inbound)) {
      forgetIfUnheard();
    }
  }

  /**
   * Forgets this peer if it has disconnected and is not a known member. The peer is kept while an
   * outgoing connection attempt is in progress, because the peer's response may matter. If the
   * local member has lost its data directory, only a peer can detect the loss. That peer
   * disconnects, and gives the reason in response to the local member's connection attempt.
   */
  private void forgetIfUnheard() {
    if (inbounds.isEmpty() && !isAccepting && !link(Channel.CONSENSUS).isConnecting()) {
      whenUnheard.accept(this);
    }
  }

  /** Called when messages can be sent on {@code channel}. */
  void linkUp(Channel channel, MemberIncarnation responder) {
    rejection = null;
    hasLoggedInactive = false;
    if (channel == Channel.CONSENSUS) {
      connectedSince = environment.time().nanos();
      isLost = false;
      environment.probes().startAfresh();
      environment.log().info("peer became active", environment.between(id));
    }
    boolean isNotified = meet(responder, link(channel));
    if (channel == Channel.CONSENSUS && !isNotified) {
      environment.callbacks().watcher.connected(id, responder.incarnation(), responder.boot());
    }
  }

  /**
   * Called when the link for {@code channel} has broken, or an attempt to connect it has failed.
   */
  void linkDown(Channel channel, String reason, @Nullable Rejection why) {
    if (channel == Channel.KERNEL) {
      pendingRequests.failAll(
          "there is no connection to member " + Long.toHexString(id) + ": " + reason);
    }
    if (why != null) {
      refused(why);
    }
    if (channel == Channel.CONSENSUS) {
      if (connectedSince != null) {
        metrics.disconnections.increment();
        disconnectedSince = environment.time().nanos();
      }
      connectedSince = null;
      if (!hasLoggedInactive) {
        hasLoggedInactive = true;
        environment
            .log()
            .warn(
                "peer became inactive (message send to peer failed)",
                environment.between(id, field("error", reason)));
      }
    }
    lost();
    forgetIfUnheard();
  }

  /**
   * Notifies the watcher of lost messages. While the member is connected, every loss is reported.
   * While it is disconnected, only the first loss is reported.
   */
  void lost() {
    if (connectedSince != null || !isLost) {
      isLost = connectedSince == null;
      environment.callbacks().watcher.lost(id);
    }
  }

  /** Reports that the member's process has exited, unless its own stream is still open. */
  void gone() {
    if (!inbounds.containsKey(Channel.CONSENSUS)) {
      environment.callbacks().watcher.gone(id);
    }
  }

  private void refused(Rejection why) {
    Rejection before = rejection;
    rejection = why;
    if (why.equals(before)) {
      return;
    }
    environment
        .log()
        .warn(
            "the remote peer refused the connection",
            environment.between(
                id, field("refusal", why.refusal().name()), field("error", why.text())));
    environment.callbacks().watcher.refused(id, why.refusal(), why.text());
  }

  /** Closes all links to a member that does not respond. */
  void silent(String reason) {
    callBacks.values().forEach(CallBack::close);
    for (Link link : links.values()) {
      link.giveUp(reason);
    }
  }

  /**
   * Closes all links and streams. The streams end with the rejection {@code why}, if there is one.
   */
  void close(@Nullable Rejection why, String reason) {
    for (Link link : links.values()) {
      link.close();
    }
    callBacks.values().forEach(CallBack::close);
    connectedSince = null;
    pendingRequests.failAll(reason);
    List<Inbound> open = inbounds();
    inbounds.clear();
    open.forEach(inbound -> inbound.refuse(why, reason));
  }
}
