// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A TCP proxy in front of a store, which stalls, loses responses and connections, and delivers late
 * on demand.
 */
final class Relay implements AutoCloseable {
  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final List<Socket> clients = new CopyOnWriteArrayList<>();
  private final Set<Socket> deaf = ConcurrentHashMap.newKeySet();
  private final AtomicInteger refused = new AtomicInteger();
  private volatile boolean isRefusing;
  private volatile boolean isThrottled;
  private volatile boolean isNextDeaf;
  private volatile URI target;
  private volatile CompletableFuture<?> stall = CompletableFuture.completedFuture(true);
  private final Map<Socket, Long> lateMillis = new ConcurrentHashMap<>();
  private final AtomicLong bytesUntilBreak = new AtomicLong(Long.MAX_VALUE);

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

  /** Holds all bytes for a while, and then delivers them. */
  void stall(long millis) {
    stall = after(millis);
  }

  /** Each present connection breaks at its next request, which reaches the store later. */
  void deliverLate(long millis) {
    clients.forEach(client -> lateMillis.put(client, millis));
  }

  /** Slows all connections down to at most 640 kB a second. */
  void throttle() {
    isThrottled = true;
  }

  void breakAfterResponses(long bytes) {
    bytesUntilBreak.set(bytes);
  }

  /** Withdraws the faults that have not struck yet. */
  void heal() {
    lateMillis.clear();
    bytesUntilBreak.set(Long.MAX_VALUE);
    stall.join();
  }

  static CompletableFuture<Boolean> after(long millis) {
    return new CompletableFuture<Boolean>().completeOnTimeout(true, millis, TimeUnit.MILLISECONDS);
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
    byte[] buffer = new byte[1 << 16];
    try (from;
        to) {
      to.setTcpNoDelay(true);
      for (int length; (length = from.getInputStream().read(buffer)) >= 0; ) {
        stall.join();
        if (isThrottled) {
          after(length / 640).join();
        }
        Long delay = lateMillis.remove(from);
        if (delay != null) {
          deaf.add(from);
          from.close();
          after(delay).join();
          to.getOutputStream().write(buffer, 0, length);
          after(delay).join(); // The store would drop the request of a closed connection.
        } else if (clients.contains(to) && bytesUntilBreak.addAndGet(-length) < 0) {
          bytesUntilBreak.set(Long.MAX_VALUE);
          return;
        } else if (!deaf.contains(to)) {
          to.getOutputStream().write(buffer, 0, length);
        }
      }
    } catch (IOException e) {
      // One side has disconnected, and now both are closed.
    }
  }
}
