// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** A TCP proxy in front of a store, which loses responses and connections on demand. */
final class Relay implements AutoCloseable {
  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final List<Socket> clients = new CopyOnWriteArrayList<>();
  private final Set<Socket> deaf = ConcurrentHashMap.newKeySet();
  private final AtomicInteger refused = new AtomicInteger();
  private volatile boolean isRefusing;
  private volatile boolean isNextDeaf;
  private volatile URI target;

  Relay(URI target) throws IOException {
    this.target = target;
    Thread.startVirtualThread(this::accept);
  }

  String url() {
    return "http://127.0.0.1:" + listener.getLocalPort();
  }

  /** The present connections stay open and deliver requests, but no responses. */
  void loseResponses() {
    deaf.addAll(clients);
  }

  void loseResponsesOfNextConnection() {
    isNextDeaf = true;
  }

  /** Puts another store behind the same address. */
  void switchTo(URI other) throws IOException {
    target = other;
    breakConnections();
  }

  void breakConnections() throws IOException {
    for (Socket client : clients) {
      client.close();
    }
  }

  /** Closes all connections, also new ones, and returns when a client has noticed. */
  void beginOutage() throws IOException {
    isRefusing = true;
    breakConnections();
    Await.until(() -> refused.get() > 0);
  }

  void endOutage() {
    isRefusing = false;
  }

  @Override
  public void close() throws IOException {
    listener.close();
    breakConnections();
  }

  private void accept() {
    try {
      while (true) {
        Socket client = listener.accept();
        if (isRefusing) {
          client.close();
          refused.incrementAndGet();
          continue;
        }
        if (isNextDeaf) {
          isNextDeaf = false;
          deaf.add(client);
        }
        clients.add(client);
        Socket server = new Socket(target.getHost(), target.getPort());
        Thread.startVirtualThread(() -> copy(client, server));
        Thread.startVirtualThread(() -> copy(server, client));
      }
    } catch (IOException e) {
      // The relay or the store was closed.
    }
  }

  private void copy(Socket from, Socket to) {
    byte[] buffer = new byte[8192];
    try (from;
        to) {
      to.setTcpNoDelay(true);
      for (int length; (length = from.getInputStream().read(buffer)) >= 0; ) {
        if (!deaf.contains(to)) {
          to.getOutputStream().write(buffer, 0, length);
        }
      }
    } catch (IOException e) {
      // One side has disconnected, and now both are closed.
    }
  }
}
