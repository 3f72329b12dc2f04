// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.locks.LockSupport;

/**
 * Sends datagrams to Unix domain sockets, as systemd requires. This class uses Netty, because the
 * JDK does not support Unix domain datagram sockets.
 */
final class LocalDatagram {
  /** The maximum number of send attempts. Together, the attempts take two seconds. */
  private static final int ATTEMPTS_MAX = 40;

  private static final long PAUSE_NANOS = 50_000_000;

  private LocalDatagram() {}

  /**
   * Sends {@code message}, and waits up to two seconds while the receiver's queue is full.
   *
   * @param address a path, or a name in Linux's abstract namespace prefixed with {@code @}
   */
  static void send(String address, byte[] message) throws IOException {
    if (!address.startsWith("/") && !address.startsWith("@")) {
      throw new IOException("'" + address + "' is neither a path nor a name that begins with '@'");
    }
    if (!Epoll.isAvailable()) {
      throw new IOException("Netty's library for this platform is missing");
    }
    byte[] name = address.getBytes(UTF_8);
    if (name[0] == '@') {
      name[0] = 0;
    }
    ByteBuffer buffer = ByteBuffer.allocateDirect(message.length).put(message);
    Socket socket = Socket.newSocketDomainDgram();
    try {
      // Netty's sockets do not block: 0 means that the receiver's queue is full.
      for (int attempt = 1; socket.sendToDomainSocket(buffer, 0, message.length, name) == 0; ) {
        if (attempt++ == ATTEMPTS_MAX) {
          throw new IOException("the socket's queue is full");
        }
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    } finally {
      socket.close();
    }
  }
}
