// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.remote;

import io.cairn.spi.environment.ThreadSafe;
import io.grpc.ManagedChannelBuilder;
import java.net.InetSocketAddress;
import java.util.concurrent.ScheduledExecutorService;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * An event loop, and the gRPC channels that run on it. The loop is not part of a group, because a
 * group starts a global thread when it stops.
 */
@ThreadSafe
interface Transport {
  /**
   * The bytes that HTTP/2 passes to the socket's buffer at a time. A request that crosses this
   * limit is continued after all other queued requests, so a low limit reorders every burst.
   */
  int WRITE_BUFFER_BYTES = 1 << 20;

  /** Uses grpc-netty-shaded, or grpc-netty if the shaded artifact was excluded. */
  static Transport create() {
    try {
      Class.forName(
          "io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder",
          false,
          Transport.class.getClassLoader());
      return new ShadedTransport();
    } catch (ClassNotFoundException excluded) {
      return new UnshadedTransport();
    }
  }

  ScheduledExecutorService loop();

  ManagedChannelBuilder<?> channel(InetSocketAddress address, @Nullable SSLContext tls);

  /** Makes the loop's thread exit after the tasks that are queued. */
  void shutdown();
}
