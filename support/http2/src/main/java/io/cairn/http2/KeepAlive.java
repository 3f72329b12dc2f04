// SPDX-License-Identifier: Apache-2.0
package io.cairn.http2;

import io.cairn.spi.environment.OnLane;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Handles the pings of a connection by the rules of gRPC. It detects dead peers and, on a server,
 * disconnects clients that ping too often.
 */
@OnLane("event loop of the connection")
final class KeepAlive {
  private static final int STRIKES_MAX = 2;
  private static final long WITHOUT_STREAMS_NANOS_MIN = TimeUnit.HOURS.toNanos(2);

  private final Http2Options options;
  private final EventExecutor loop;
  private final FrameWriter writer;
  private final boolean isServer;
  private final Runnable whenVanished;
  private @Nullable Future<?> timer;
  private long heardNanos;
  private boolean awaitsPeer;
  private long pingedNanos;
  private long contentFramesSeen = -1;
  private int strikes;

  KeepAlive(
      Http2Options options,
      EventExecutor loop,
      FrameWriter writer,
      boolean isServer,
      Runnable whenVanished) {
    this.isServer = isServer;
    this.options = options;
    this.loop = loop;
    this.writer = writer;
    this.whenVanished = whenVanished;
  }

  void start() {
    heard();
    if (options.idleMillis() > 0 && options.pingTimeoutMillis() > 0) {
      check();
    }
  }

  void stop() {
    if (timer != null) {
      timer.cancel(false);
    }
  }

  /** Records that bytes have arrived from the peer. */
  void heard() {
    heardNanos = loop.ticker().nanoTime();
    awaitsPeer = false;
  }

  /**
   * Acknowledges a ping. Clients measure bandwidth by sending a ping when they receive a response,
   * so the first ping after a response is exempt from the rate limit.
   */
  void acknowledge(long payload, boolean hasStreams) throws ProtocolViolation {
    long nanosMin =
        hasStreams
            ? TimeUnit.MILLISECONDS.toNanos(options.clientPingMillisMin())
            : WITHOUT_STREAMS_NANOS_MIN;
    if (!isServer
        || options.clientPingMillisMin() == 0
        || contentFramesSeen != writer.contentFrames()) {
      contentFramesSeen = writer.contentFrames();
      strikes = 0;
      pingedNanos = heardNanos;
    } else if (heardNanos - pingedNanos >= nanosMin) {
      pingedNanos = heardNanos;
    } else if (++strikes > STRIKES_MAX) {
      // gRPC clients match this text, and then double their ping interval.
      throw new ProtocolViolation(ErrorCode.ENHANCE_YOUR_CALM, "too_many_pings");
    }
    writer.ping(payload, true);
  }

  private void check() {
    if (awaitsPeer) {
      whenVanished.run();
      return;
    }
    long silentMillis = TimeUnit.NANOSECONDS.toMillis(loop.ticker().nanoTime() - heardNanos);
    long waitMillis = options.idleMillis() - silentMillis;
    if (waitMillis <= 0) {
      awaitsPeer = true;
      writer.ping(0, false);
      waitMillis = options.pingTimeoutMillis();
    }
    timer = loop.schedule(this::check, waitMillis, TimeUnit.MILLISECONDS);
  }
}
