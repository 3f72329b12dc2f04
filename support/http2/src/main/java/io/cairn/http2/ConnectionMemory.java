// SPDX-License-Identifier: Apache-2.0
package io.cairn.http2;

import io.cairn.spi.memory.ClientMemory;
import io.cairn.spi.memory.MemoryAccount;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.SocketChannel;
import io.netty.util.AttributeKey;
import io.netty.util.NetUtil;
import io.netty.util.UncheckedBooleanSupplier;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/** Ties a {@link MemoryAccount} to the lifetime of a channel, for any protocol. */
public final class ConnectionMemory {
  private static final AttributeKey<MemoryAccount> ACCOUNT =
      AttributeKey.valueOf(ConnectionMemory.class, "account");

  private ConnectionMemory() {}

  /**
   * Prepares {@code channel} for a memory account that may be opened later. This must be called
   * before the first read, because Netty ignores later changes to the receive buffer allocator.
   */
  public static void prepare(Channel channel) {
    if (!(channel.config().getRecvByteBufAllocator() instanceof PacedReads)) {
      var _ = channel.config().setRecvByteBufAllocator(new PacedReads());
    }
  }

  /**
   * Opens the memory account of {@code channel}. This must be called before the first read, unless
   * the channel has been {@linkplain #prepare prepared}.
   *
   * @param fixedBytes the memory that the channel uses while it is idle
   */
  public static void open(Channel channel, ClientMemory memory, long fixedBytes) {
    String client =
        channel.remoteAddress() instanceof InetSocketAddress address
            ? NetUtil.toSocketAddressString(address)
            : "unix socket";
    MemoryAccount account =
        memory.open(client, fixedBytes, () -> onLoop(channel, () -> cutOff(channel)));
    channel.attr(ACCOUNT).set(account);
    prepare(channel);
    channel.config().<PacedReads>getRecvByteBufAllocator().memory = memory;
    // Close the account only after the handlers have freed their buffers. Netty queues that cleanup
    // after this listener has run, so go through the event loop's queue twice.
    Runnable closeLater = () -> onLoop(channel, account::close);
    var _ = channel.closeFuture().addListener(_ -> onLoop(channel, closeLater));
  }

  /**
   * Returns the memory account of {@code channel}, or {@link MemoryAccount#UNLIMITED} if none was
   * opened.
   */
  public static MemoryAccount of(Channel channel) {
    return Objects.requireNonNullElse(channel.attr(ACCOUNT).get(), MemoryAccount.UNLIMITED);
  }

  /**
   * Closes {@code channel} without waiting for its client. Call this on the channel's event loop.
   */
  public static void cutOff(Channel channel) {
    // A reset discards the backlog, which the system would keep for minutes after a close.
    if (channel instanceof SocketChannel socket && socket.isOpen() && !socket.isWritable()) {
      var _ = socket.config().setSoLinger(0);
    }
    // The later handlers would wait for in-flight responses.
    ChannelHandlerContext first = channel.pipeline().firstContext();
    var _ = first == null ? channel.close() : first.close();
  }

  private static void onLoop(Channel channel, Runnable task) {
    try {
      channel.eventLoop().execute(task);
    } catch (RejectedExecutionException e) {
      task.run(); // The loop has stopped, so its thread cannot run concurrently.
    }
  }

  /**
   * Reads one byte at a time while memory is being reclaimed. An event loop reads from all readable
   * sockets before it closes evicted connections. With full-size reads, thousands of connections
   * could far exceed the memory limit within one loop iteration.
   *
   * <p>Once a client has closed its side, the epoll transport reads to the end of the input without
   * asking whether to continue. At one byte per read, that would block the loop for minutes. A
   * half-closed connection is therefore read only once more, which is enough for a small request.
   * Any further input is ignored.
   */
  private static final class PacedReads extends AdaptiveRecvByteBufAllocator {
    /**
     * The memory pool that the channel's account belongs to, or null until the account is opened.
     */
    private @Nullable ClientMemory memory;

    private boolean isReclaiming() {
      return memory != null && memory.isReclaiming();
    }

    @Override
    @SuppressWarnings("deprecation") // Netty deprecates Handle, but still requires it here.
    public Handle newHandle() {
      return new PacedHandle((ExtendedHandle) super.newHandle());
    }

    private final class PacedHandle extends DelegatingHandle implements ExtendedHandle {
      private final ExtendedHandle adaptive;

      /**
       * Counts the reads in the current iteration of the event loop. Reads count only while memory
       * is being reclaimed.
       */
      private int pacedReads;

      PacedHandle(ExtendedHandle adaptive) {
        super(adaptive);
        this.adaptive = adaptive;
      }

      @Override
      public ByteBuf allocate(ByteBufAllocator allocator) {
        if (!isReclaiming()) {
          return adaptive.allocate(allocator);
        }
        int bytes = ++pacedReads == 1 ? 1 : MemoryAccount.SPARE_BYTES;
        return allocator.ioBuffer(bytes, bytes);
      }

      @Override
      public void reset(ChannelConfig config) {
        pacedReads = 0;
        adaptive.reset(config);
      }

      @Override
      public void lastBytesRead(int bytes) {
        adaptive.lastBytesRead(pacedReads > 2 ? -1 : bytes);
      }

      @Override
      public boolean continueReading() {
        return !isReclaiming() && adaptive.continueReading();
      }

      @Override
      public boolean continueReading(UncheckedBooleanSupplier hasMore) {
        return !isReclaiming() && adaptive.continueReading(hasMore);
      }
    }
  }
}
