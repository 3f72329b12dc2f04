// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.flood;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Sockets that send prepared bytes as fast as the server takes them, and then stay open. */
final class RawConnections implements AutoCloseable {
  /** The maximum number of sockets that connect or send concurrently. */
  private static final int SENDING_MAX = 256;

  /** A server that accepts no data for this long is assumed to have stopped reading. */
  private static final long STALLED_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final InetSocketAddress server;
  private final int openMax;
  private final ArrayDeque<SocketChannel> open = new ArrayDeque<>();
  private final ByteBuffer discarded = ByteBuffer.allocateDirect(1 << 16);

  private static final class Script {
    final Iterator<byte[]> parts;
    ByteBuffer current = ByteBuffer.allocate(0);

    Script(Stream<byte[]> parts) {
      this.parts = parts.iterator();
    }
  }

  /**
   * When more than {@code openMax} sockets are open, the oldest is closed to save file descriptors.
   */
  RawConnections(int port, int openMax) {
    this.openMax = openMax;
    this.server = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  /**
   * Opens {@code count} connections and sends a script on each. Returns when each script has been
   * sent, or the server has closed its connection or stopped reading.
   *
   * @param reads whether responses are read while sending
   */
  void send(int count, boolean reads, Supplier<Stream<byte[]>> script) throws IOException {
    try (Selector selector = Selector.open()) {
      int opened = 0;
      long progress = System.nanoTime();
      while (opened < count || !selector.keys().isEmpty()) {
        for (; opened < count && selector.keys().size() < SENDING_MAX; opened++) {
          connect(selector, new Script(script.get()));
        }
        if (selector.select(key -> serve(key, reads), 100) > 0) {
          progress = System.nanoTime();
        } else if (System.nanoTime() - progress > STALLED_NANOS) {
          selector.keys().forEach(SelectionKey::cancel);
          progress = System.nanoTime();
        }
      }
    }
  }

  private void connect(Selector selector, Script script) throws IOException {
    if (open.size() == openMax) {
      open.remove().close();
    }
    SocketChannel socket = SocketChannel.open();
    open.add(socket);
    // Closed sockets would otherwise use up the ephemeral ports.
    socket.setOption(StandardSocketOptions.SO_LINGER, 0).configureBlocking(false);
    int first = socket.connect(server) ? SelectionKey.OP_WRITE : SelectionKey.OP_CONNECT;
    socket.register(selector, first, script);
  }

  private void serve(SelectionKey key, boolean reads) {
    SocketChannel socket = (SocketChannel) key.channel();
    Script script = (Script) key.attachment();
    try {
      if (!socket.finishConnect()) {
        return;
      }
      key.interestOps(SelectionKey.OP_WRITE | (reads ? SelectionKey.OP_READ : 0));
      if (reads && socket.read(discarded.clear()) < 0) {
        key.cancel();
      } else if (script.current.hasRemaining()) {
        socket.write(script.current);
      } else if (script.parts.hasNext()) {
        script.current = ByteBuffer.wrap(script.parts.next());
        socket.write(script.current);
      } else {
        key.cancel();
      }
    } catch (IOException closedByTheServer) {
      key.cancel();
    }
  }

  @Override
  public void close() throws IOException {
    while (!open.isEmpty()) {
      open.remove().close();
    }
  }
}
