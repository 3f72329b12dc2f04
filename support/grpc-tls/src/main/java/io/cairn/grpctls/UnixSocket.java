// SPDX-License-Identifier: Apache-2.0
package io.cairn.grpctls;

import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import java.io.IOException;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;

/** Unix sockets for listeners. They use epoll where the platform has it. */
public final class UnixSocket {
  private UnixSocket() {}

  /**
   * Returns the address to bind. Removes a stale socket file that a killed server has left behind,
   * because binding would fail on it.
   *
   * @throws IOException if another server listens there, or if the file is not a socket
   */
  static SocketAddress prepare(Path file) throws IOException {
    UnixDomainSocketAddress address = UnixDomainSocketAddress.of(file);
    try {
      BasicFileAttributes present =
          Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
      if (!present.isOther()) {
        throw new IOException("the file exists and is not a socket");
      }
      if (isServed(address)) {
        throw new IOException("Address already in use");
      }
      Files.deleteIfExists(file);
    } catch (NoSuchFileException e) {
      // The usual case: the previous server has removed the file.
    }
    return Epoll.isAvailable() ? new DomainSocketAddress(file.toString()) : address;
  }

  private static boolean isServed(UnixDomainSocketAddress address) {
    try (SocketChannel probe = SocketChannel.open(StandardProtocolFamily.UNIX)) {
      return probe.connect(address);
    } catch (IOException e) {
      return false; // Refused: the process that created the file has exited.
    }
  }

  /** Creates an unbound Unix server socket. */
  public static ServerChannel newListener() {
    return Epoll.isAvailable()
        ? new EpollServerDomainSocketChannel()
        : new NioServerDomainSocketChannel();
  }
}
