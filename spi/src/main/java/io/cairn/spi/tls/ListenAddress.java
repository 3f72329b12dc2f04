// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.tls;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Optional;

/**
 * An address to listen on, and whether its connections use TLS.
 *
 * @param address the address; port 0 for any. For a Unix socket, it is an unresolved address that
 *     names the file
 * @param security which connections are accepted
 * @param socket the Unix socket file to listen on instead of {@code address}
 */
public record ListenAddress(InetSocketAddress address, Security security, Optional<Path> socket) {
  /** Which connections an address accepts. */
  public enum Security {
    /** Plain text only. */
    PLAIN,
    /** TLS only. */
    TLS,
    /** Both TLS and plain text. The first byte of a connection shows which one the client uses. */
    BOTH;

    /** Whether TLS connections are accepted. */
    public boolean offersTls() {
      return this != PLAIN;
    }
  }

  /** A TCP address. */
  public ListenAddress(InetSocketAddress address, Security security) {
    this(address, security, Optional.empty());
  }

  /** A Unix socket, whose file is created when the server starts to listen. */
  public static ListenAddress ofSocket(Path socket, Security security) {
    return new ListenAddress(
        InetSocketAddress.createUnresolved(socket.toString(), 0), security, Optional.of(socket));
  }
}
