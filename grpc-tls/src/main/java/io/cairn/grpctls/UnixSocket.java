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

/** Unix sockets, on which a server can listen as on ports; by epoll where the platform has it. */
public final class UnixSocket {
  private UnixSocket() {}

  /**
   * The address to bind. Removes the file that a server has left behind which did not end by
   * itself: binding would fail on it.
   *
   * @throws IOException if another server listens there, or if the file is no socket
   */
  static SocketAddress prepare(Path file) throws IOException {
    UnixDomainSocketAddress address = UnixDomainSocketAddress.of(file);
    try {
      BasicFileAttributes present =
          Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
      if (!present.isOther()) {
        throw new IOException("the file is there already, and is no socket");
      }
      if (isServed(address)) {
        throw new IOException("Address already in use");
      }
      Files.deleteIfExists(file);
    } catch (NoSuchFileException e) {
      // The usual case: the last server has removed it.
    }
    return Epoll.isAvailable() ? new DomainSocketAddress(file.toString()) : address;
  }

  private static boolean isServed(UnixDomainSocketAddress address) {
    try (SocketChannel probe = SocketChannel.open(StandardProtocolFamily.UNIX)) {
      return probe.connect(address);
    } catch (IOException e) {
      return false; // Refused: the process that made the file has gone.
    }
  }

  /** A server socket for such an address, not bound yet. */
  public static ServerChannel newListener() {
    return Epoll.isAvailable()
        ? new EpollServerDomainSocketChannel()
        : new NioServerDomainSocketChannel();
  }
}
