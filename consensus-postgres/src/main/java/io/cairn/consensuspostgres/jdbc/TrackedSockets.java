// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.jdbc;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.util.function.Consumer;
import javax.net.SocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * A socket factory that lets a session access the JDBC driver's socket. Closing that socket is the
 * only way to abort a write to an unreachable host. The driver's timeouts cover only reads, and on
 * a TLS connection the driver's abort method waits for the writing thread. This class is public
 * because the driver creates it by name.
 */
public final class TrackedSockets extends SocketFactory {
  /** Receives the sockets that the driver opens on the current thread. */
  static final ScopedValue<Consumer<Socket>> OWNER = ScopedValue.newInstance();

  /** The address that these sockets connect to. The driver would use the first of its host. */
  static final ScopedValue<InetSocketAddress> ADDRESS = ScopedValue.newInstance();

  /** Called by the driver. */
  public TrackedSockets() {}

  @Override
  public Socket createSocket() {
    Socket socket =
        new Socket() {
          @Override
          public void connect(SocketAddress resolved, int timeoutMillis) throws IOException {
            super.connect(ADDRESS.isBound() ? ADDRESS.get() : resolved, timeoutMillis);
          }
        };
    if (OWNER.isBound()) {
      OWNER.get().accept(socket);
    }
    return socket;
  }

  @Override
  public Socket createSocket(String host, int port) throws IOException {
    return createSocket(InetAddress.getByName(host), port);
  }

  @Override
  public Socket createSocket(InetAddress host, int port) throws IOException {
    return createSocket(host, port, null, 0);
  }

  @Override
  public Socket createSocket(String host, int port, InetAddress local, int localPort)
      throws IOException {
    return createSocket(InetAddress.getByName(host), port, local, localPort);
  }

  @Override
  public Socket createSocket(InetAddress host, int port, @Nullable InetAddress local, int localPort)
      throws IOException {
    Socket socket = createSocket();
    socket.bind(new InetSocketAddress(local, localPort));
    socket.connect(new InetSocketAddress(host, port));
    return socket;
  }
}
