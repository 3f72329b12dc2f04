// SPDX-License-Identifier: Apache-2.0
package io.cairn.grpctls;

import io.cairn.spi.memory.MemoryAccount;
import io.cairn.spi.tls.TlsEngines;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Adds TLS to an outgoing connection. */
public final class TlsDialer implements TlsHandshake.Outcome {
  /** How long the remote side may take for a handshake. */
  public static final long HANDSHAKE_MILLIS_MAX =
      TimeUnit.SECONDS.toMillis(TlsHandshake.SECONDS_MAX);

  private static final HandshakeThreads TASKS = new HandshakeThreads("outgoing");

  private final Consumer<String> whenFailed;

  private TlsDialer(Consumer<String> whenFailed) {
    this.whenFailed = whenFailed;
  }

  /**
   * Returns a handler that performs the TLS handshake with {@code host}. After the handshake, the
   * handler is replaced by {@code next}.
   *
   * @param whenFailed gets the reason if the handshake fails; the channel is closed then
   */
  public static ChannelHandler before(
      ChannelHandler next, TlsEngines engines, String host, int port, Consumer<String> whenFailed) {
    return new TlsHandshake(
        engines,
        engines.engine(host, port),
        new HandshakeSteps(TASKS, MemoryAccount.UNLIMITED.newCharge()),
        next,
        new TlsDialer(whenFailed));
  }

  @Override
  public void succeeded(Channel connection) {
    // There is nothing to do, because the next handler needs no notification.
  }

  @Override
  public void failed(ChannelHandlerContext connection, Throwable cause) {
    whenFailed.accept(HandshakeFailure.describe(cause));
    var _ = connection.close();
  }
}
