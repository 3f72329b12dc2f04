// SPDX-License-Identifier: Apache-2.0
package io.cairn.http2;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.memory.ClientMemory;
import io.cairn.spi.memory.MemoryAccount;
import io.cairn.virtualtime.VirtualLog;
import io.netty.buffer.ByteBuf;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PacedReadsTest {
  @Test
  @SuppressWarnings("deprecation") // Netty deprecates the handle that its transports use.
  void preparedChannelIsPacedFromTheMomentThatItGetsAnAccount() {
    ClientMemory memory = new ClientMemory(1 << 20, () -> 0, VirtualLog.SILENT);
    memory.open("heavy", 0, () -> {}).newCharge().add(2 << 20);
    EmbeddedChannel channel = new EmbeddedChannel();
    ConnectionMemory.prepare(channel);
    var handle = channel.unsafe().recvBufAllocHandle();

    ByteBuf before = handle.allocate(channel.alloc());
    ConnectionMemory.open(channel, memory, 0);
    ByteBuf after = handle.allocate(channel.alloc());

    assertThat(before.capacity()).isGreaterThan(1000);
    assertThat(after.capacity()).isOne();
    before.release();
    after.release();
  }

  /**
   * The loop imitates how the epoll transport reads after the client has half-closed the
   * connection.
   */
  @Test
  @SuppressWarnings("deprecation") // Netty deprecates the handle that its transports use.
  void inputOfAClientThatHasClosedIsNotDrainedWhileMemoryIsReclaimed() {
    ClientMemory memory = new ClientMemory(1 << 20, () -> 0, VirtualLog.SILENT);
    memory.open("heavy", 0, () -> {}).newCharge().add(2 << 20);
    EmbeddedChannel channel = new EmbeddedChannel();
    ConnectionMemory.open(channel, memory, 0);
    RecvByteBufAllocator reads = channel.config().getRecvByteBufAllocator();
    var handle = reads.newHandle();
    List<Integer> results = new ArrayList<>();

    for (int turn = 0; turn < 2; turn++) {
      handle.reset(channel.config());
      do {
        ByteBuf buffer = handle.allocate(channel.alloc());
        handle.lastBytesRead(buffer.capacity());
        buffer.release();
        results.add(handle.lastBytesRead());
      } while (handle.lastBytesRead() > 0 && results.size() < 100);
    }

    int small = MemoryAccount.SPARE_BYTES;
    assertThat(results).containsExactly(1, small, -1, 1, small, -1);
  }
}
