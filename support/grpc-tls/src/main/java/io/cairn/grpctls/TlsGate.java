// SPDX-License-Identifier: Apache-2.0
package io.cairn.grpctls;

import io.cairn.spi.environment.EventLog;
import io.cairn.spi.memory.MemoryAccount;
import io.cairn.spi.memory.MemoryCharge;
import io.cairn.spi.tls.ListenAddress.Security;
import io.cairn.spi.tls.TlsEngines;
import io.cairn.spi.tls.TlsIdentity;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.AttributeKey;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * The first handler of an accepted connection. The gate checks that the client uses a protocol (TLS
 * or plain text) that the listen address allows. If so, the gate passes the connection on.
 * Otherwise it closes the connection and logs the reason.
 */
public final class TlsGate {
  /**
   * The client's TLS identity. The handshake sets this attribute before the next handler is added.
   */
  static final AttributeKey<TlsIdentity> IDENTITY = AttributeKey.valueOf(TlsGate.class, "identity");

  /** The first byte of a TLS connection. */
  private static final int HANDSHAKE_RECORD = 0x16;

  /**
   * The maximum number of unfinished handshakes. Even if all clients reconnect at once, the count
   * stays far below this limit.
   */
  static final int UNFINISHED_MAX = 4096;

  /**
   * The estimated memory for the keys, transcript and buffers of a handshake, excluding its input.
   */
  static final int HANDSHAKE_BYTES = 16 << 10;

  private final @Nullable TlsEngines engines;
  private final HandshakeThreads tasks;
  private final RejectionLog log;

  /** Connections that have not finished their handshake, oldest first. Guarded by this. */
  private final SequencedSet<Channel> unfinished = new LinkedHashSet<>();

  /**
   * Creates a gate for all addresses of an endpoint.
   *
   * @param endpoint the endpoint's name in the log: {@code client} or {@code peer}
   * @param engines the engines for TLS connections; null if no address uses TLS
   */
  public TlsGate(String endpoint, @Nullable TlsEngines engines, EventLog log) {
    this.engines = engines;
    this.tasks = new HandshakeThreads(endpoint);
    this.log = new RejectionLog(endpoint, log);
  }

  /**
   * Returns a handler that checks one accepted connection. If the connection passes the check,
   * {@code next} takes the handler's place.
   */
  public ChannelHandler before(ChannelHandler next, Security security) {
    return before(next, security, MemoryAccount.UNLIMITED);
  }

  /**
   * Returns a handler for one accepted connection. The memory for the handshake is charged to
   * {@code account}.
   */
  public ChannelHandler before(ChannelHandler next, Security security, MemoryAccount account) {
    if (security.offersTls() && engines == null) {
      throw new IllegalArgumentException("a TLS listener requires TLS engines");
    }
    return security.offersTls() ? new Chooser(next, security, account) : new PlainOnly(next);
  }

  /**
   * The client identity of a connection that has passed the gate; null if the client was not
   * authenticated by a certificate.
   */
  public static @Nullable TlsIdentity identityOf(Channel connection) {
    return connection.attr(IDENTITY).get();
  }

  /** Registers a handshake. Returns the connection to evict, or null if no eviction is needed. */
  private synchronized @Nullable Channel begin(Channel connection) {
    unfinished.add(connection);
    if (unfinished.size() <= UNFINISHED_MAX) {
      return null;
    }
    Channel evicted = Eviction.choose(unfinished);
    unfinished.remove(evicted);
    return evicted;
  }

  private synchronized void end(Channel connection) {
    unfinished.remove(connection);
  }

  private void reject(ChannelHandlerContext connection, String reason) {
    end(connection.channel());
    log.rejected(connection.channel().remoteAddress(), reason);
    // Close the connection through this handler's context, which bypasses the later handlers in the
    // pipeline. Those handlers would send a final message before closing.
    var _ = connection.close();
  }

  private static boolean isTls(ByteBuf first) {
    return first.getUnsignedByte(first.readerIndex()) == HANDSHAKE_RECORD;
  }

  /**
   * Accepts plaintext connections, and rejects and logs TLS connections. A gRPC server may send
   * data before the client does. The next handler is therefore installed immediately, without
   * waiting for the client's first byte.
   */
  private final class PlainOnly extends ChannelInboundHandlerAdapter {
    private final ChannelHandler next;

    PlainOnly(ChannelHandler next) {
      this.next = next;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
      context.pipeline().addAfter(context.name(), null, next);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      if (message instanceof ByteBuf bytes && bytes.isReadable() && isTls(bytes)) {
        ReferenceCountUtil.release(message);
        reject(context, "the client uses TLS, but this URL is http");
        return;
      }
      context.fireChannelRead(message);
      context.pipeline().remove(this);
    }
  }

  /** Waits for the first byte, which tells whether a connection uses TLS. */
  private final class Chooser extends ChannelInboundHandlerAdapter implements TlsHandshake.Outcome {
    private final ChannelHandler next;
    private final Security security;
    private final MemoryAccount account;
    private @Nullable Future<?> timeout;

    Chooser(ChannelHandler next, Security security, MemoryAccount account) {
      this.next = next;
      this.security = security;
      this.account = account;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
      Channel channel = context.channel();
      Channel evicted = begin(channel);
      var _ = channel.closeFuture().addListener(closed -> end(channel));
      if (evicted != null) {
        log.rejected(
            evicted.remoteAddress(),
            "closed to admit a newer connection: there are %d unfinished TLS handshakes"
                .formatted(UNFINISHED_MAX));
        Eviction.closeAtOnce(evicted);
      }
      timeout =
          context
              .executor()
              .schedule(
                  () ->
                      reject(
                          context,
                          "the client sent no data for " + TlsHandshake.SECONDS_MAX + " s"),
                  TlsHandshake.SECONDS_MAX,
                  TimeUnit.SECONDS);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
      Future<?> running = timeout;
      if (running != null) {
        running.cancel(false);
      }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      if (!(message instanceof ByteBuf bytes) || !bytes.isReadable()) {
        ReferenceCountUtil.release(message);
      } else if (isTls(bytes)) {
        startHandshake(context, bytes);
      } else if (security == Security.BOTH) {
        end(context.channel());
        context.pipeline().replace(this, null, next);
        context.fireChannelRead(message);
      } else {
        ReferenceCountUtil.release(message);
        reject(context, "tls: first record does not look like a TLS handshake");
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      reject(context, HandshakeFailure.describe(cause));
    }

    private void startHandshake(ChannelHandlerContext context, ByteBuf first) {
      MemoryCharge memory = account.newCharge();
      if (!memory.trySet(HANDSHAKE_BYTES)) {
        first.release();
        reject(context, "the memory limit for client connections is reached");
        return;
      }
      TlsEngines present = Objects.requireNonNull(engines);
      TlsHandshake handshake =
          new TlsHandshake(
              present,
              engineFor(present, context.channel().remoteAddress()),
              new HandshakeSteps(tasks, memory),
              next,
              this);
      context.pipeline().replace(this, null, handshake);
      context
          .pipeline()
          .fireChannelRead(first); // Fired from the head, because TLS precedes this handler.
    }

    private static SSLEngine engineFor(TlsEngines engines, SocketAddress remote) {
      return remote instanceof InetSocketAddress inet
          ? engines.engine(inet.getAddress().getHostAddress(), inet.getPort())
          : engines.engine("localhost", 0); // A Unix socket: the client is on this machine.
    }

    @Override
    public void succeeded(Channel connection) {
      end(connection);
    }

    @Override
    public void failed(ChannelHandlerContext connection, Throwable cause) {
      reject(connection, HandshakeFailure.describe(cause));
    }
  }
}
