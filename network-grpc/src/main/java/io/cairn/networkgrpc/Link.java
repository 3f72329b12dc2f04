// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.http2.HeaderField;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.network.PeerNetwork.Channel;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The stream that carries the messages of one channel to one member, on a connection of its own.
 *
 * <table>
 * <caption>States</caption>
 * <tr><th>from</th><th>to</th><th>because</th></tr>
 * <tr><td>idle</td><td>connecting</td><td>consensus: the address is known; others: a message waits
 * </td></tr>
 * <tr><td>connecting</td><td>up</td><td>the member has sent its handshake and is accepted</td></tr>
 * <tr><td>connecting, up</td><td>pausing</td><td>the stream ended, or the member was silent for too
 * long</td></tr>
 * <tr><td>pausing</td><td>idle</td><td>the pause is over, the address changed, or the member has
 * just connected to this one</td></tr>
 * <tr><td>any</td><td>closed</td><td>the member was removed, or the network stops</td></tr>
 * </table>
 *
 * <p>Messages wait while the link is idle, connecting or up; while it pauses they are dropped,
 * because outdated messages are useless.
 */
@OnLane("peer-network")
final class Link {
  private static final long PAUSE_MILLIS_MIN = 100;
  private static final long PAUSE_MILLIS_MAX = 1000;
  private static final int DOUBLINGS_MAX = 4;

  /**
   * How often a name is looked up while nothing answers at its address, and how long a look-up may
   * take if an earlier one has found an address.
   */
  private static final long LOOK_UP_MILLIS = 500;

  private static final int TICKS_OF_SILENCE = 4;

  /**
   * After so many ticks without an answer a connection is given up even if the member is heard on
   * other streams. A ping waits behind everything that was sent before it, and a slow network may
   * take seconds for one large message: if that ended the connection, it would never arrive.
   */
  private static final int TICKS_WHILE_HEARD = 5 * TICKS_OF_SILENCE;

  private enum State {
    IDLE,
    CONNECTING,
    UP,
    PAUSING,
    CLOSED
  }

  private final PeerEnvironment environment;
  private final Peer peer;
  private final Channel channel;
  private final Outbox outbox;
  private State state = State.IDLE;
  private List<PeerUrl> urls = List.of();

  /** Where the member itself says that it listens; tried after the others. */
  private List<PeerUrl> namedUrls = List.of();

  private int nextUrl;
  private int failures;
  private @Nullable ConnectionAttempt current;

  /** The URL to connect to next, whose host is being looked up. */
  private @Nullable PeerUrl lookingUp;

  /** Tells the answer to the newest look-up from earlier ones. */
  private int lookUps;

  private Scheduler.@Nullable Cancellable timer;

  /** The ticks since an unanswered ping was sent; -1 if there is none. */
  private int pingTicks = -1;

  /** The time at which it was sent. */
  private long pingNanos;

  /** The ticks since the member was last heard on any stream. */
  private int unheardTicks;

  Link(PeerEnvironment environment, Peer peer, Channel channel) {
    this.environment = environment;
    this.peer = peer;
    this.channel = channel;
    this.outbox =
        new Outbox(environment.options().queueMessagesMax(), environment.options().queueBytesMax());
  }

  /** Describes the member at the other end. */
  String name() {
    return "member " + Long.toHexString(peer.id());
  }

  /** Whether the other member's handshake is awaited. */
  boolean isConnecting() {
    return state == State.CONNECTING;
  }

  /**
   * Queues a frame, or drops it. Any thread may call this.
   *
   * @return whether it was queued
   */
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
   * Sets the addresses of the member for the next connection. One that is up stays, because the
   * member may begin to listen at its new address only after a restart, and all members may get new
   * addresses before the first of them restarts.
   */
  void reach(List<PeerUrl> addresses) {
    if (state == State.CLOSED || addresses.equals(urls)) {
      return;
    }
    urls = addresses;
    nextUrl = 0;
    ConnectionAttempt connectionAttempt = current;
    if (lookingUp != null && !addresses.contains(lookingUp)) {
      lookingUp = null;
      state = State.IDLE;
    }
    if (connectionAttempt == null) {
      hurry();
    } else if (state == State.CONNECTING && !addresses.contains(connectionAttempt.url())) {
      failed(connectionAttempt, "the member has moved", null);
      hurry();
    }
  }

  /**
   * Sets where the running member says that it listens. After a change of the member's addresses
   * that is the former one until it restarts.
   */
  void answerAt(List<PeerUrl> addresses) {
    namedUrls = addresses;
    if (current == null) {
      nextUrl = 0;
    }
  }

  /** Ends a pause, because the next attempt will probably succeed. */
  void hurry() {
    if (state == State.PAUSING) {
      resume();
    } else if (state == State.IDLE && (isEager() || !outbox.isEmpty())) {
      connect();
    }
  }

  private void resume() {
    cancelTimer();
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
    List<PeerUrl> all = Stream.concat(urls.stream(), namedUrls.stream()).distinct().toList();
    if (all.isEmpty()) {
      return;
    }
    PeerUrl url = all.get(nextUrl % all.size());
    nextUrl = (nextUrl + 1) % all.size();
    // All URLs are tried with their first address, then all with the second.
    int choice = failures / all.size();
    int lookUp = ++lookUps;
    state = State.CONNECTING;
    lookingUp = url;
    environment
        .names()
        .find(
            url,
            TimeUnit.MILLISECONDS.toNanos(LOOK_UP_MILLIS),
            found -> {
              if (lookUp == lookUps && lookingUp != null) {
                lookingUp = null;
                connect(url, found, choice);
              }
            });
  }

  private void connect(PeerUrl url, List<InetSocketAddress> found, int choice) {
    ConnectionAttempt connectionAttempt;
    try {
      if (found.isEmpty()) {
        throw new UnknownHostException("no address is known for this name");
      }
      connectionAttempt =
          new ConnectionAttempt(
              this,
              environment,
              url,
              found.get(choice % found.size()),
              PeerMethods.of(channel),
              environment.handshakeFor(peer.id()));
    } catch (IllegalArgumentException | IOException e) {
      pause("cannot connect to '" + url.host() + "': " + e.getMessage(), null);
      return;
    }
    current = connectionAttempt;
    timer =
        environment
            .scheduler()
            .after(
                TimeUnit.MILLISECONDS.toNanos(environment.options().silenceMillis()),
                environment.loop(),
                () -> failed(connectionAttempt, "no answer to the handshake", null));
    if (url.literal() == null) {
      lookUpLater(connectionAttempt, found);
    }
  }

  /**
   * Begins anew when the name in the URL stands for other addresses than when the attempt began. A
   * pod that moves leaves an address behind where packets vanish, and its name follows later.
   *
   * @param before the addresses when the attempt began
   */
  private void lookUpLater(ConnectionAttempt connectionAttempt, List<InetSocketAddress> before) {
    long nanos = TimeUnit.MILLISECONDS.toNanos(LOOK_UP_MILLIS);
    Runnable lookUp =
        () -> {
          if (isConnecting(connectionAttempt)) {
            environment
                .names()
                .find(
                    connectionAttempt.url(),
                    nanos,
                    found -> compare(connectionAttempt, before, found));
          }
        };
    var _ = environment.scheduler().after(nanos, environment.loop(), lookUp);
  }

  private void compare(
      ConnectionAttempt connectionAttempt,
      List<InetSocketAddress> before,
      List<InetSocketAddress> found) {
    if (!isConnecting(connectionAttempt)) {
      return;
    }
    if (found.isEmpty() || found.containsAll(before)) {
      lookUpLater(connectionAttempt, before);
    } else {
      failed(connectionAttempt, "the name of the member has another address", null);
      hurry();
    }
  }

  private boolean isConnecting(ConnectionAttempt connectionAttempt) {
    return connectionAttempt == current && state == State.CONNECTING;
  }

  /** Sends queued frames, as far as the stream accepts them. */
  private void drain() {
    ConnectionAttempt connectionAttempt = current;
    if (state == State.IDLE) {
      connect();
    } else if (state == State.UP && connectionAttempt != null) {
      while (connectionAttempt.call().isWritable()) {
        List<Frame> frameBatch = outbox.take(FrameBatch.BYTES_MAX);
        if (frameBatch.isEmpty()) {
          break;
        }
        peer.metrics().sent(frameBatch);
        connectionAttempt.call().send(frameBatch);
      }
    }
  }

  /** The stream accepts more frames. */
  void ready(ConnectionAttempt connectionAttempt) {
    if (connectionAttempt == current) {
      drain();
    }
  }

  /** The member has sent its handshake. */
  void greeted(ConnectionAttempt connectionAttempt, List<HeaderField> headers) {
    if (connectionAttempt != current) {
      return;
    }
    Handshake handshake;
    try {
      handshake =
          PeerMethods.handshakeIn(
              headers, "the endpoint is not a Cairn peer: it sent no handshake");
    } catch (MalformedInput e) {
      failed(connectionAttempt, e.reason(), null);
      return;
    }
    String reason = peer.mistakes(handshake);
    if (reason != null) {
      failed(connectionAttempt, reason, null);
      return;
    }
    cancelTimer();
    state = State.UP;
    failures = 0;
    environment
        .log()
        .info(
            "established TCP streaming connection with remote peer",
            environment.between(peer.id(), field("stream-writer-type", channel.name())));
    peer.linkUp(channel, MemberIncarnation.of(handshake));
    if (isEager()) {
      pingTicks = -1;
      unheardTicks = 0;
      tickLater(connectionAttempt);
    }
    drain();
  }

  private void tickLater(ConnectionAttempt connectionAttempt) {
    long nanos =
        TimeUnit.MILLISECONDS.toNanos(environment.options().silenceMillis()) / TICKS_OF_SILENCE;
    timer = environment.scheduler().after(nanos, environment.loop(), () -> tick(connectionAttempt));
  }

  /**
   * Pings the member. Silence is counted in ticks, not in time, so that a pause of this process is
   * not mistaken for one of the other member.
   */
  private void tick(ConnectionAttempt connectionAttempt) {
    if (connectionAttempt != current || state != State.UP) {
      return;
    }
    unheardTicks = peer.takeHeard() ? 0 : unheardTicks + 1;
    if (pingTicks < 0) {
      connectionAttempt.call().send(List.of(Frame.PING));
      pingTicks = 0;
      pingNanos = environment.time().nanos();
    } else if (++pingTicks
        >= (unheardTicks < TICKS_OF_SILENCE ? TICKS_WHILE_HEARD : TICKS_OF_SILENCE)) {
      long millis = environment.options().silenceMillis() * pingTicks / TICKS_OF_SILENCE;
      peer.silent("no answer for " + millis + " ms");
      return;
    }
    tickLater(connectionAttempt);
  }

  /** A response has arrived. */
  void came(ConnectionAttempt connectionAttempt, Bytes batch) {
    if (connectionAttempt != current) {
      return;
    }
    try {
      for (Frame frame : FrameBatch.parse(batch)) {
        switch (frame.kind()) {
          case ANSWER -> peer.requests().answered(frame.id(), frame.payload());
          case FAILURE ->
              peer.requests().failed(frame.id(), name() + ": " + frame.payload().toUtf8());
          case PONG -> {
            pingTicks = -1;
            peer.metrics().roundTrips.record(environment.time().nanos() - pingNanos);
          }
          case MESSAGE, REQUEST, PING ->
              throw new MalformedInput("a " + frame.kind() + " where only answers come");
        }
      }
    } catch (MalformedInput e) {
      failed(connectionAttempt, e.reason(), null);
    }
  }

  /** Ends the current attempt or stream, if there is one. */
  void giveUp(String reason) {
    ConnectionAttempt connectionAttempt = current;
    if (connectionAttempt != null) {
      failed(connectionAttempt, reason, null);
    }
  }

  /** An attempt has failed, or must be ended. */
  void failed(ConnectionAttempt connectionAttempt, String reason, @Nullable Rejection rejection) {
    if (connectionAttempt != current) {
      return;
    }
    boolean wasUp = state == State.UP;
    current = null;
    cancelTimer();
    connectionAttempt.call().close();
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
    timer = environment.scheduler().after(pauseNanos(), environment.loop(), this::pauseOver);
    // Last, because the watcher may close this link.
    peer.linkDown(channel, reason, rejection);
  }

  private void pauseOver() {
    if (state == State.PAUSING) {
      resume();
    }
  }

  /**
   * Doubles with each failure; half of it is random, so that members do not reconnect at the same
   * time.
   */
  private long pauseNanos() {
    long millis = Math.min(PAUSE_MILLIS_MAX, PAUSE_MILLIS_MIN << Math.min(failures, DOUBLINGS_MAX));
    failures++;
    return TimeUnit.MILLISECONDS.toNanos(millis / 2 + environment.rng().below((int) millis / 2));
  }

  /** Sends queued frames if that is possible at once, and closes the link for good. */
  void close() {
    if (state == State.UP) {
      drain();
    }
    state = State.CLOSED;
    lookingUp = null;
    cancelTimer();
    outbox.close();
    ConnectionAttempt connectionAttempt = current;
    current = null;
    if (connectionAttempt != null) {
      connectionAttempt.call().finish();
      connectionAttempt.call().close();
    }
  }

  private void cancelTimer() {
    Scheduler.Cancellable running = timer;
    if (running != null) {
      running.cancel();
      timer = null;
    }
  }
}
