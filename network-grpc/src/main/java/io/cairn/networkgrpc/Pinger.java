// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Scheduler;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Pings a member on an established stream, and reports when the member stops responding. The
 * timeout counts timer ticks rather than elapsed time. Otherwise a pause of this process would make
 * the other member look unresponsive.
 */
@OnLane("peer-network")
final class Pinger {
  private static final int TICKS_OF_SILENCE = 4;

  /**
   * The ping timeout in ticks, which is etcd's five seconds by default. A connection outlasts a
   * short cut, because a busy member needs seconds for new TLS handshakes with all its peers.
   */
  private static final int TICKS_UNHEARD = 10;

  /**
   * A longer ping timeout, in ticks. It applies while data keeps arriving on the member's other
   * streams, because the ping may be waiting for a large message to get through. On a slow network,
   * a large message takes seconds. With the usual timeout, every attempt to send the message would
   * be aborted.
   */
  private static final int TICKS_WHILE_HEARD = 5 * TICKS_OF_SILENCE;

  private final PeerEnvironment environment;
  private final Peer peer;
  private final OutgoingCall call;
  private Scheduler.Cancellable timer;
  private boolean isStopped;

  /** The number of ticks since the pending ping was sent; -1 if no ping is pending. */
  private int pingTicks = -1;

  /** The time at which the last ping was sent. */
  private long pingNanos;

  /** The number of ticks since data last arrived from the member on any stream. */
  private int unheardTicks;

  /**
   * Whether the last ping had its response within a tick. The next tick then needs no ping, if the
   * member is heard on another stream too. Pings are a third of the messages of an idle cluster.
   */
  private boolean maySkip;

  /** Starts to ping {@code peer} on {@code call}. */
  Pinger(PeerEnvironment environment, Peer peer, OutgoingCall call) {
    this.environment = environment;
    this.peer = peer;
    this.call = call;
    this.timer = tickLater();
  }

  /** Records the response to the last ping. */
  void onResponse() {
    peer.onPong();
    if (peer.isSilentAfterPong()) {
      call.send(List.of(Frame.SILENT));
    }
    maySkip = pingTicks == 0;
    pingTicks = -1;
    peer.metrics().roundTrips.record(environment.time().nanos() - pingNanos);
  }

  /** Whether a ping has had no response for an election timeout. */
  boolean isWaiting() {
    return pingTicks >= TICKS_OF_SILENCE / 2;
  }

  void stop() {
    isStopped = true;
    timer.cancel();
  }

  private Scheduler.Cancellable tickLater() {
    long nanos =
        TimeUnit.MILLISECONDS.toNanos(environment.options().silenceMillis()) / TICKS_OF_SILENCE;
    return environment.scheduler().after(nanos, environment.loop(), this::tick);
  }

  private void tick() {
    if (isStopped) {
      return;
    }
    unheardTicks = peer.takeHeard() ? 0 : unheardTicks + 1;
    if (maySkip && unheardTicks == 0 && !peer.hasRival()) {
      maySkip = false;
    } else if (pingTicks < 0) {
      maySkip = false;
      call.send(List.of(Frame.PING));
      pingTicks = 0;
      pingNanos = environment.time().nanos();
    } else if (++pingTicks
        >= (unheardTicks < TICKS_OF_SILENCE ? TICKS_WHILE_HEARD : TICKS_UNHEARD)) {
      long millis = environment.options().silenceMillis() * pingTicks / TICKS_OF_SILENCE;
      peer.silent("the peer has not responded for " + millis + " ms");
      return;
    }
    timer = tickLater();
  }
}
