// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.remote;

import io.cairn.spi.environment.ThreadSafe;
import io.grpc.LoadBalancerRegistry;
import io.grpc.ManagedChannelBuilder;
import io.grpc.internal.AbstractClientStream;
import io.grpc.internal.PickFirstLoadBalancerProvider;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetSocketAddress;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * An event loop, and the gRPC channels that run on it. The loop is not part of a group, because a
 * group starts a global thread when it stops.
 *
 * <p>The client's jar has private copies of gRPC and Netty, so their internals are safe to use.
 */
@ThreadSafe
final class Transport {
  /**
   * The bytes that HTTP/2 passes to the socket's buffer at a time. A request that crosses this
   * limit is continued after all other queued requests, so a low limit reorders every burst.
   */
  private static final int WRITE_BUFFER_BYTES = 1 << 20;

  /** The field keeps the logger, and so its level, from being collected. */
  private static final Logger STREAM_LOG = Logger.getLogger(AbstractClientStream.class.getName());

  static {
    STREAM_LOG.setLevel(Level.WARNING); // It reports each frame of a response that was refused.

    // gRPC would find this in a service file, which the packaging of an application may drop.
    LoadBalancerRegistry.getDefaultRegistry().register(new PickFirstLoadBalancerProvider());
  }

  private final EventLoop loop =
      new SingleThreadIoEventLoop(
          null, new DefaultThreadFactory("cairn-client-io", true), NioIoHandler.newFactory());

  ScheduledExecutorService loop() {
    return loop;
  }

  ManagedChannelBuilder<?> channel(InetSocketAddress address, @Nullable SSLContext tls) {
    var builder =
        NettyChannelBuilder.forAddress(address)
            .eventLoopGroup(loop)
            .channelType(NioSocketChannel.class)
            .withOption(
                ChannelOption.WRITE_BUFFER_WATER_MARK,
                new WriteBufferWaterMark(WRITE_BUFFER_BYTES / 2, WRITE_BUFFER_BYTES));
    if (tls == null) {
      return builder.usePlaintext();
    }
    var http2 =
        new ApplicationProtocolConfig(
            ApplicationProtocolConfig.Protocol.ALPN,
            ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
            ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
            "h2");
    return builder.sslContext(
        new JdkSslContext(
            tls,
            true,
            null,
            IdentityCipherSuiteFilter.INSTANCE,
            http2,
            ClientAuth.NONE,
            null,
            false));
  }

  /** Makes the loop's thread exit after the tasks that are queued. */
  void shutdown() {
    var unused = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }
}
