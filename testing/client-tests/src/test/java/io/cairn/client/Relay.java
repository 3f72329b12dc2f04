// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import io.cairn.harness.TcpRelay;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A TCP proxy in front of a store, which stalls, loses responses and connections, and delivers late
 * on demand.
 */
final class Relay implements AutoCloseable {
  private final TcpRelay relay;
  private final List<Socket> clients = new CopyOnWriteArrayList<>();
  private final Set<Socket> deaf = ConcurrentHashMap.newKeySet();
  private final AtomicInteger refused = new AtomicInteger();
  private volatile boolean isRefusing;
  private volatile boolean isThrottled;
  private final AtomicBoolean isNextDeaf = new AtomicBoolean();
  private volatile URI target;
  private volatile CompletableFuture<?> stall = CompletableFuture.completedFuture(true);
  private final Map<Socket, Long> lateMillis = new ConcurrentHashMap<>();
  private final AtomicLong bytesUntilBreak = new AtomicLong(Long.MAX_VALUE);

  Relay(URI target) throws IOException {
    this.target = target;
    relay = new TcpRelay(InetAddress.getLoopbackAddress(), this::route);
  }

  String url() {
    return "http://127.0.0.1:" + relay.port();
  }

  /** The present connections stay open and deliver requests, but no responses. */
  void loseResponses() {
    deaf.addAll(clients);
  }

  void loseResponsesOfNextConnection() {
    isNextDeaf.set(true);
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
    relay.close();
    breakConnections();
  }

  private void route(TcpRelay.Connection connection) throws IOException {
    Socket client = connection.client();
    clients.add(client);
    if (isRefusing) {
      client.close();
      refused.incrementAndGet();
      return;
    }
    if (isNextDeaf.getAndSet(false)) {
      deaf.add(client);
    }
    connection.forward(
        new InetSocketAddress(target.getHost(), target.getPort()),
        (out, chunk) -> request(client, out, chunk),
        (out, chunk) -> respond(client, out, chunk));
  }

  private void request(Socket client, OutputStream out, byte[] chunk) throws IOException {
    pace(chunk);
    Long delay = lateMillis.remove(client);
    if (delay == null) {
      out.write(chunk);
      return;
    }
    deaf.add(client);
    client.close();
    after(delay).join();
    out.write(chunk);
    after(delay).join(); // The store would drop the request of a closed connection.
  }

  private void respond(Socket client, OutputStream out, byte[] chunk) throws IOException {
    pace(chunk);
    if (bytesUntilBreak.addAndGet(-chunk.length) < 0) {
      bytesUntilBreak.set(Long.MAX_VALUE);
      throw new IOException("the test breaks the connection");
    }
    if (!deaf.contains(client)) {
      out.write(chunk);
    }
  }

  private void pace(byte[] chunk) {
    stall.join();
    if (isThrottled) {
      after(chunk.length / 640).join();
    }
  }
}
