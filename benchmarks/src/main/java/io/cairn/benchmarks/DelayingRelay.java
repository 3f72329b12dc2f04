// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;

/**
 * Forwards TCP connections on loopback, and delays the data in each direction as a longer network
 * path does. Only the size of the relay's buffer limits the bandwidth.
 */
final class DelayingRelay implements AutoCloseable {
  private static final int CHUNK_BYTES = 64 << 10;
  private static final int CHUNKS_MAX = 256;

  /**
   * A chunk of data and the time at which to forward it. An empty chunk marks the end of the
   * stream.
   */
  private record Chunk(ByteBuffer bytes, long dueNanos) {}

  private final ServerSocketChannel listener;
  private final InetSocketAddress target;
  private final long delayNanos;

  /** Creates a relay that listens on a free port on the same host address as {@code target}. */
  DelayingRelay(InetSocketAddress target, Duration oneWay) throws IOException {
    this.target = target;
    this.delayNanos = oneWay.toNanos();
    this.listener = ServerSocketChannel.open().bind(new InetSocketAddress(target.getAddress(), 0));
    Thread.ofPlatform().daemon().start(this::acceptAll);
  }

  int port() {
    return listener.socket().getLocalPort();
  }

  /** Stops accepting connections. An open connection is closed when either side closes it. */
  @Override
  public void close() throws IOException {
    listener.close();
  }

  private void acceptAll() {
    while (listener.isOpen()) {
      try {
        SocketChannel client = listener.accept();
        Thread.ofPlatform().daemon().start(() -> relay(client));
      } catch (IOException e) {
        if (listener.isOpen()) {
          throw new UncheckedIOException("the relay to " + target + " cannot accept", e);
        }
      }
    }
  }

  private void relay(SocketChannel client) {
    try (client;
        SocketChannel server = SocketChannel.open(target)) {
      client.setOption(StandardSocketOptions.TCP_NODELAY, true);
      server.setOption(StandardSocketOptions.TCP_NODELAY, true);
      CompletableFuture<Void> ended = new CompletableFuture<>();
      List<Thread> threads = new ArrayList<>(forward(client, server, ended));
      threads.addAll(forward(server, client, ended));
      ended.join();
      threads.forEach(Thread::interrupt);
    } catch (IOException _) {
      // The target is not listening. The client sees a closed connection and dials again.
    }
  }

  /** Starts the threads that forward data in one direction. */
  private List<Thread> forward(
      SocketChannel from, SocketChannel to, CompletableFuture<Void> ended) {
    BlockingQueue<Chunk> chunks = new ArrayBlockingQueue<>(CHUNKS_MAX);
    return List.of(
        Thread.ofPlatform().daemon().start(() -> read(from, chunks, ended)),
        Thread.ofPlatform().daemon().start(() -> write(chunks, to, ended)));
  }

  private void read(
      SocketChannel from, BlockingQueue<Chunk> chunks, CompletableFuture<Void> ended) {
    ByteBuffer buffer = ByteBuffer.allocate(CHUNK_BYTES);
    try {
      int count;
      do {
        count = from.read(buffer.clear());
        ByteBuffer bytes = ByteBuffer.wrap(Arrays.copyOf(buffer.array(), buffer.position()));
        chunks.put(new Chunk(bytes, System.nanoTime() + delayNanos));
      } while (count > 0);
    } catch (IOException | InterruptedException _) {
      ended.complete(null);
    }
  }

  private static void write(
      BlockingQueue<Chunk> chunks, SocketChannel to, CompletableFuture<Void> ended) {
    try {
      for (Chunk chunk = chunks.take(); chunk.bytes().hasRemaining(); chunk = chunks.take()) {
        Thread.sleep(Duration.ofNanos(chunk.dueNanos() - System.nanoTime()));
        to.write(chunk.bytes());
      }
    } catch (IOException | InterruptedException _) {
      // There is nothing to report, because the client and the target both see the connection
      // close.
    }
    ended.complete(null);
  }
}
