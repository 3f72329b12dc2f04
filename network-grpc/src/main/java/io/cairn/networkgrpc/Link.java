// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.http2.HeaderField;
import io.cairn.http2.Http2Stream;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.network.PeerNetwork.Channel;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The stream that carries the messages of one channel to one member, on a dedicated connection.
 *
 * <table>
 * <caption>States</caption>
 * <tr><th>from</th><th>to</th><th>because</th></tr>
 * <tr><td>idle</td><td>connecting</td><td>the address is known (consensus channel), or a message is
 * queued (other channels)
 * </td></tr>
 * <tr><td>connecting</td><td>up</td><td>the member has sent its handshake and is accepted</td></tr>
 * <tr><td>idle, connecting, pausing</td><td>up</td><td>the member has called back</td></tr>
 * <tr><td>connecting, up</td><td>pausing</td><td>the stream ended, or the member was silent for too
 * long</td></tr>
 * <tr><td>pausing</td><td>idle</td><td>the pause is over, the address changed, or the member has
 * just connected to this one</td></tr>
 * <tr><td>any</td><td>closed</td><td>the member was removed, or the network stops</td></tr>
 * </table>
 *
 * <p>Messages are queued while the link is idle, connecting or up. They are dropped while the link
 * is pausing, because outdated messages are useless.
 */
@OnLane("peer-network")
final class Link {
  private enum State {
    IDLE,
    CONNECTING,
    UP,
    PAUSING,
    CLOSED
  }

  /**
   * A connection that breaks sooner is dialled again after a pause, so that no busy loop results.
   */
  private static final long STABLE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final PeerEnvironment environment;
  private final Peer peer;
  private final Channel channel;
  private final Outbox outbox;
  private final DialSchedule schedule;
  private final ExitEvidence exit = new ExitEvidence();
  private State state = State.IDLE;
  private @Nullable LinkStream current;

  /**
   * The URL whose host name is being resolved for the next connection attempt; null if no look-up
   * is in progress.
   */
  private @Nullable PeerUrl lookingUp;

  /**
   * The sequence number of the latest host name look-up. A result with an older number is ignored.
   */
  private int lookUps;

  /**
   * The timer that ends the pause between connection attempts. It is null unless the link is
   * pausing.
   */
  private Scheduler.@Nullable Cancellable pauseTimer;

  /**
   * Pings the other member. This field is set only for the consensus link, and only while the link
   * is up.
   */
  private @Nullable Pinger pinger;

  Link(PeerEnvironment environment, Peer peer, Channel channel) {
    this.environment = environment;
    this.peer = peer;
    this.channel = channel;
    this.schedule = new DialSchedule(environment.rng());
    this.outbox =
        new Outbox(environment.options().queueMessagesMax(), environment.options().queueBytesMax());
  }

  /** Describes the member at the other end. */
  String name() {
    return "member " + Long.toHexString(peer.id());
  }

  /** Whether the link is waiting for the other member's handshake. */
  boolean isConnecting() {
    return state == State.CONNECTING;
  }

  /**
   * Queues a frame, or drops it.
   *
   * @return whether it was queued
   */
  @OnLane("any")
  boolean offer(Frame frame) {
    return switch (outbox.add(frame)) {
      case QUEUED -> true;
      case QUEUED_FIRST -> {
        environment.loop().execute(this::drain);
        yield true;
      }
      case DROPPED -> false;
      case DROPPED_FIRST -> {
        environment.loop().execute(this::overflowed);
        yield false;
      }
    };
  }

  /** The number of dropped messages. */
  @OnLane("any")
  long dropped() {
    return outbox.dropped();
  }

  private void overflowed() {
    if (state != State.CLOSED) {
      environment
          .log()
          .warn(
              "dropped internal Raft message since sending buffer is full",
              environment.between(
                  peer.id(), field("channel", channel.name()), field("dropped", dropped())));
      peer.lost();
    }
  }

  /**
   * Sets the member's addresses for the next connection. An established connection stays open,
   * because the member might not listen at its new address until it restarts. An operator may
   * change every member's address before restarting any member. Closing the connections would then
   * disconnect the whole cluster.
   */
  void reach(List<PeerUrl> addresses) {
    if (state == State.CLOSED || !schedule.list(addresses)) {
      return;
    }
    if (lookingUp != null && !addresses.contains(lookingUp)) {
      lookingUp = null;
      state = State.IDLE;
    }
    if (current == null) {
      skipBackoff();
    } else if (state == State.CONNECTING
        && current instanceof ConnectionAttempt attempt
        && !addresses.contains(attempt.url())) {
      failed(attempt, "the member's address has changed", null);
      skipBackoff();
    }
  }

  /**
   * Sets the addresses that the running member advertises. These can differ from its registered
   * peer URLs, because a member keeps advertising its old URLs until it restarts.
   */
  void setAdvertisedUrls(List<PeerUrl> addresses) {
    schedule.advertise(addresses);
    if (current == null) {
      schedule.rewind();
    }
  }

  /**
   * Ends the pause between connection attempts early, because the next attempt will probably
   * succeed.
   */
  void skipBackoff() {
    if (state == State.PAUSING) {
      resume();
    } else if (state == State.IDLE && (isEager() || !outbox.isEmpty())) {
      connect();
    }
  }

  /**
   * Dials at once, because the member has just connected to this one. An attempt that the host has
   * not accepted begins again: it may date from before the member's start, or from a partition.
   */
  void dialNow() {
    if (current instanceof ConnectionAttempt attempt && attempt.call().isConnecting()) {
      attempt.close();
      current = null;
      schedule.rewind();
      state = State.IDLE;
    }
    skipBackoff();
  }

  private void resume() {
    cancelTimers();
    state = State.IDLE;
    outbox.open();
    if (isEager()) {
      connect();
    }
  }

  /** Whether the link connects even if there is nothing to send. */
  private boolean isEager() {
    return channel == Channel.CONSENSUS;
  }

  private void connect() {
    DialSchedule.Target target = schedule.next();
    if (target == null) {
      return;
    }
    int lookUp = ++lookUps;
    state = State.CONNECTING;
    lookingUp = target.url();
    environment
        .names()
        .find(
            target.url(),
            ConnectionAttempt.LOOK_UP_NANOS,
            found -> {
              if (lookUp == lookUps && lookingUp != null) {
                lookingUp = null;
                connect(target, found);
              }
            });
  }

  private void connect(DialSchedule.Target target, List<InetSocketAddress> found) {
    try {
      current =
          new ConnectionAttempt(
              this,
              environment,
              target,
              found,
              PeerMethods.of(channel),
              environment.handshakeFor(peer.id()));
    } catch (IllegalArgumentException | IOException e) {
      String reason = "cannot connect to '" + target.url().host() + "': " + e.getMessage();
      if (found.isEmpty()) {
        peer.unreachable(reason);
      }
      pause(reason, null);
    }
  }

  /** Sends queued frames while the stream is writable. */
  private void drain() {
    LinkStream stream = current;
    if (state == State.IDLE) {
      connect();
    } else if (state == State.UP && stream != null) {
      while (stream.call().isWritable()) {
        List<Frame> frameBatch = outbox.take(FrameBatch.BYTES_MAX);
        if (frameBatch.isEmpty()) {
          break;
        }
        peer.metrics().sentBytes.add(FrameBatch.sizeOf(frameBatch));
        stream.call().send(frameBatch);
      }
    }
  }

  /** Called when the stream accepts more frames. */
  void ready(LinkStream stream) {
    if (stream.equals(current)) {
      drain();
    }
  }

  /** Called when the member has sent its handshake. */
  void onHandshake(ConnectionAttempt connectionAttempt, List<HeaderField> headers) {
    if (connectionAttempt != current) {
      return;
    }
    Handshake handshake;
    try {
      handshake =
          PeerMethods.handshakeIn(
              headers, "the endpoint is not a Cairn peer: it sent no handshake");
    } catch (MalformedInput e) {
      unreachable(connectionAttempt, e.reason());
      failed(connectionAttempt, e.reason(), null);
      return;
    }
    String reason = peer.rejectionFor(handshake);
    if (reason != null) {
      unreachable(connectionAttempt, reason);
      failed(connectionAttempt, reason, null);
      return;
    }
    connectionAttempt.established();
    peer.keys().learn(headers);
    exit.responded(connectionAttempt.address());
    peer.reached();
    up(connectionAttempt, handshake);
  }

  /** Uses the stream of the member's {@link CallBack}, unless the link needs none. */
  boolean adopt(io.netty.channel.Channel connection, Http2Stream stream, Handshake handshake) {
    if (state == State.UP || state == State.CLOSED) {
      return false;
    }
    if (current != null) {
      current.close();
    }
    lookingUp = null;
    cancelTimers();
    outbox.open();
    AdoptedStream adopted = new AdoptedStream(this, environment, peer.id(), connection, stream);
    current = adopted;
    exit.calledBack();
    up(adopted, handshake);
    return true;
  }

  private void up(LinkStream stream, Handshake handshake) {
    schedule.succeeded();
    state = State.UP;
    if (isEager()) {
      pinger = new Pinger(environment, peer, stream.call());
    }
    environment
        .log()
        .info(
            "established TCP streaming connection with remote peer",
            environment.between(peer.id(), field("stream-writer-type", channel.name())));
    peer.linkUp(channel, MemberIncarnation.of(handshake));
    drain();
  }

  /** Called when a response has arrived. */
  void onFrame(LinkStream stream, Bytes batch) {
    if (!stream.equals(current)) {
      return;
    }
    try {
      for (Frame frame : FrameBatch.parse(batch)) {
        switch (frame.kind()) {
          case RESPONSE -> peer.requests().onResponse(frame.id(), frame.payload());
          case FAILURE ->
              peer.requests().failed(frame.id(), name() + ": " + frame.payload().toUtf8());
          case PONG -> {
            if (pinger != null) {
              pinger.onResponse();
            }
          }
          case CALL_BACK -> {
            if (stream.equals(current) && stream instanceof ConnectionAttempt dialled) {
              peer.callBack(dialled.url(), dialled.address());
            }
          }
          case MESSAGE, REQUEST, PING, SILENT ->
              throw new MalformedInput(
                  "unexpected " + frame.kind() + " frame on a response stream");
        }
      }
    } catch (MalformedInput e) {
      failed(stream, e.reason(), null);
    } catch (IOException e) {
      failed(stream, "cannot call back: " + e.getMessage(), null);
    }
  }

  /** Ends the current attempt or stream, if there is one. */
  void giveUp(String reason) {
    LinkStream stream = current;
    if (stream != null) {
      failed(stream, reason, null);
    }
  }

  /** Called when the other side or the system has ended an attempt or a stream. */
  void ended(LinkStream stream, String reason, @Nullable Rejection rejection) {
    if (!stream.equals(current)) {
      return;
    }
    boolean wasUp = state == State.UP;
    boolean wasStable = peer.connectedNanos() >= STABLE_NANOS;
    if (!wasUp
        && stream instanceof ConnectionAttempt attempt
        && (rejection == null || rejection.isOfStranger())) {
      unreachable(attempt, reason);
    }
    failed(stream, reason, rejection);
    if (!isEager()) {
      return;
    }
    if (rejection == null && wasStable) {
      skipBackoff(); // The next attempt shows whether the member has exited.
    } else if (stream instanceof ConnectionAttempt attempt) {
      if (rejection != null) {
        exit.responded(attempt.address());
      } else if (!wasUp && exit.failed(attempt.address(), attempt.call().isRefused())) {
        peer.gone();
      }
    }
  }

  /** Called when an attempt takes longer than it should. It may still succeed. */
  void overdue(ConnectionAttempt attempt, String reason) {
    unreachable(attempt, reason);
    if (isEager() && exit.hasCalledBack()) {
      peer.gone(); // A port that drops packets gives no better evidence.
    }
  }

  /** Called when an attempt has not reached the member. */
  void unreachable(ConnectionAttempt attempt, String reason) {
    peer.unreachable(attempt.address() + ": " + reason);
  }

  /** Whether the link sends on a stream that the member has opened. */
  boolean isCalledBack() {
    return current instanceof AdoptedStream;
  }

  /** Called when the member reports that nothing arrives on this link. */
  void reportedSilent() {
    if (pinger != null && pinger.isWaiting()) {
      peer.silent("the peer responds, but receives nothing on this connection");
    }
  }

  /** Called when an attempt has failed, or must be ended. */
  void failed(LinkStream stream, String reason, @Nullable Rejection rejection) {
    if (!stream.equals(current)) {
      return;
    }
    boolean wasUp = state == State.UP;
    current = null;
    cancelTimers();
    stream.close();
    if (wasUp) {
      environment
          .log()
          .warn(
              "lost TCP streaming connection with remote peer",
              environment.between(
                  peer.id(), field("stream-writer-type", channel.name()), field("error", reason)));
    }
    pause(reason, rejection);
  }

  private void pause(String reason, @Nullable Rejection rejection) {
    state = State.PAUSING;
    outbox.close();
    long nanos = schedule.failed(peer.needsCallBack());
    pauseTimer = environment.scheduler().after(nanos, environment.loop(), this::pauseOver);
    // This call must come last, because it notifies the network's watcher, which may close this
    // link.
    peer.linkDown(channel, reason, rejection);
  }

  private void pauseOver() {
    if (state == State.PAUSING) {
      resume();
    }
  }

  /** Sends as many queued frames as possible without waiting, and closes the link permanently. */
  void close() {
    if (state == State.UP) {
      drain();
    }
    state = State.CLOSED;
    lookingUp = null;
    cancelTimers();
    outbox.close();
    LinkStream stream = current;
    current = null;
    if (stream != null) {
      stream.call().finish();
      stream.close();
    }
  }

  private void cancelTimers() {
    if (pauseTimer != null) {
      pauseTimer.cancel();
      pauseTimer = null;
    }
    if (pinger != null) {
      pinger.stop();
      pinger = null;
    }
  }
}
