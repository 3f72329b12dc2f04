// SPDX-License-Identifier: Apache-2.0
package io.cairn.http2;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.http2.FrameClient.Frame;
import io.cairn.spi.memory.ClientMemory;
import io.cairn.spi.memory.MemoryAccount;
import io.cairn.spi.store.Bytes;
import io.cairn.virtualtime.VirtualLog;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A connection is charged for all memory that it holds. Closing the connection releases the charge.
 */
final class ConnectionMemoryTest {
  private static final int CAPACITY = 1 << 20;

  private final ClientMemory memory = new ClientMemory(CAPACITY, () -> 0, VirtualLog.SILENT);
  private final RecordingServer server = new RecordingServer();
  private final FrameClient client =
      new FrameClient(channel -> {
        ConnectionMemory.open(channel, memory, 0);
        return new Http2Handler(RecordingServer.OPTIONS, server);
      });

  @BeforeEach
  void greet() {
    client.greet();
  }

  @AfterEach
  void nothingStaysCharged() {
    client.close();
    assertThat(memory.usedBytes()).isZero();
    assertThat(memory.isReclaiming()).isFalse();
  }

  @Test
  void unfinishedFrameAndHeaderBlockAreCharged() {
    Frame fragment = new Frame(Frames.CONTINUATION, 0, 1, Bytes.of(new byte[16_000]));

    client.send(Frame.of(Frames.HEADERS, 0, 1), fragment, fragment);
    client.sendBytes(Arrays.copyOf(fragment.encoded(), 20));

    assertThat(memory.usedBytes()).isGreaterThan(48_000);
  }

  @Test
  void streamsAreRefusedWhenTheAccountIsFullAndAcceptedWhenOthersHaveEnded() {
    String token = "t".repeat(10_000);
    for (int i = 0; i < 100; i++) {
      client.send(Frame.headers(2 * i + 1, "token", token));
    }

    assertThat(server.requests).hasSizeBetween(75, 90);
    assertThat(client.read()).isNotEmpty().allMatch(frame -> frame.endsWith("REFUSED_STREAM"));
    server.requests.forEach(request -> request.stream.writeTrailers(RecordingServer.END));
    var _ = client.read();
    assertThat(memory.usedBytes()).isLessThanOrEqualTo(2 * MemoryAccount.SPARE_BYTES);
    client.send(Frame.headers(1001, "token", token));
    assertThat(client.read()).isEmpty();
  }

  @Test
  void directWriteIsReportedOnceSentAndRefusedAfterEviction() {
    client.send(Frame.headers(1));
    Http2Stream stream = server.requests.getFirst().stream;
    List<Boolean> outcomes = new ArrayList<>();

    Objects.requireNonNull(stream.tryWrite(1)).writeByte(7);
    stream.whenWritten(outcomes::add);
    assertThat(outcomes).isEmpty();
    assertThat(client.read()).hasSize(1);
    assertThat(outcomes).containsExactly(true);

    ConnectionMemory.of(client.channel()).newCharge().add(2 * CAPACITY);
    assertThat(stream.tryWrite(1)).isNull();
  }

  @Test
  void unsentFramesAreCharged() {
    client.socketFull(true);

    for (int i = 0; i < 100; i++) {
      client.send(Frame.of(Frames.SETTINGS, 0, 0));
    }

    assertThat(memory.usedBytes()).as("a buffer for each flush").isGreaterThan(100 * 2_000);
  }

  @Test
  void connectionWhoseUnreadResponsesExceedTheLimitIsClosedAndBuffersNoMore() {
    client.send(Frame.setting(Frames.INITIAL_WINDOW_SIZE, 0));
    for (int i = 0; i < 100; i++) {
      client.send(Frame.headers(2 * i + 1));
    }

    server.requests.forEach(request -> request.write(new byte[60_000]));

    assertThat(memory.usedBytes()).isLessThan(CAPACITY * 5L / 4);
    assertThat(server.requests.getLast().events).contains("dropped");
    client.passMillis(0);
    assertThat(client.channel().isOpen()).isFalse();
  }

  @Test
  @SuppressWarnings("deprecation") // Netty deprecates Handle, but still requires it.
  void socketsAreReadSlowlyUntilEvictedConnectionsHaveClosed() {
    RecvByteBufAllocator.Handle reads = client.channel().unsafe().recvBufAllocHandle();
    MemoryAccount other = memory.open("other", 0, () -> {});

    other.newCharge().add(2 * CAPACITY);
    ByteBuf during = reads.allocate(UnpooledByteBufAllocator.DEFAULT);
    other.close();
    ByteBuf after = reads.allocate(UnpooledByteBufAllocator.DEFAULT);

    assertThat(during.capacity()).isOne();
    assertThat(after.capacity()).isGreaterThan(1000);
    during.release();
    after.release();
  }

  /** After a plain close, the system would keep the backlog and go on sending it. */
  @Test
  void connectionWithABacklogIsReset() throws Exception {
    var loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    try (var listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      var channel = new NioSocketChannel();
      loops.register(channel).sync();
      channel.connect(listener.getLocalSocketAddress()).sync();
      try (Socket stalled = listener.accept()) {
        var _ = channel.writeAndFlush(Unpooled.wrappedBuffer(new byte[32 << 20]));

        channel.eventLoop().submit(() -> ConnectionMemory.cutOff(channel)).sync();

        assertThatThrownBy(stalled.getInputStream()::readAllBytes)
            .isInstanceOf(SocketException.class);
      }
    } finally {
      loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
    }
  }
}
