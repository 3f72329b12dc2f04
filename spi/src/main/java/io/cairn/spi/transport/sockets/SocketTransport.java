// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.transport.sockets;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.memory.ClientMemory;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.store.StoreService;
import io.cairn.spi.transport.Transport;
import io.cairn.spi.transport.TransportOptions;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Serves a protocol over TCP without TLS, with a virtual thread for each connection.
 *
 * <p>This class implements the rules T2 to T4. It limits the number of connections and the size of
 * a request, and charges requests and responses to {@link ClientMemory}. It can be started once.
 */
@ThreadSafe
public final class SocketTransport implements Transport {
  /**
   * The maximum number of connections. Further connections are closed at once, so that file
   * descriptors remain for other transports.
   */
  static final int CONNECTIONS_MAX = 1024;

  private static final long ACCEPT_PAUSE_MILLIS = 100;
  private static final long STOP_MILLIS = 5_000;

  /** The part of a transport that depends on its protocol. */
  @ThreadSafe
  @FunctionalInterface
  public interface Protocol {
    /**
     * Reads one request and sends its response. It may block. An exception closes the connection.
     */
    void serve(SocketClient client) throws IOException;
  }

  private final PluginDescriptor descriptor;
  private final ClientMemory memory;
  private final EventLog log;
  private final Protocol protocol;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final List<ServerSocket> listeners = new ArrayList<>();
  private final Set<Socket> connections = ConcurrentHashMap.newKeySet();
  private final CountDownLatch draining = new CountDownLatch(1);

  /** Creates the transport without starting it. */
  public SocketTransport(
      PluginDescriptor descriptor, ClientMemory memory, EventLog log, Protocol protocol) {
    this.descriptor = descriptor;
    this.memory = memory;
    this.log = log;
    this.protocol = protocol;
  }

  @Override
  public PluginDescriptor descriptor() {
    return descriptor;
  }

  @Override
  public List<InetSocketAddress> start(
      StoreService store, List<InetSocketAddress> addresses, TransportOptions options)
      throws IOException {
    List<InetSocketAddress> bound = new ArrayList<>();
    for (InetSocketAddress address : addresses) {
      try {
        ServerSocket listener = new ServerSocket();
        listeners.add(listener);
        listener.bind(address, CONNECTIONS_MAX);
        bound.add(new InetSocketAddress(address.getAddress(), listener.getLocalPort()));
      } catch (IOException e) {
        stop();
        throw new IOException("listen tcp " + address.getHostString() + ":" + address.getPort(), e);
      }
    }
    listeners.forEach(listener -> threads.execute(() -> accept(listener, store, options)));
    return List.copyOf(bound);
  }

  @Override
  public void drain(long timeoutMillis) {
    stopAccepting();
    // Shut down the input: idle connections then end, and busy ones still send their response.
    connections.forEach(socket -> closeQuietly(socket::shutdownInput));
    awaitThreads(timeoutMillis);
  }

  @Override
  public void stop() {
    stopAccepting();
    connections.forEach(this::closeQuietly);
    var unused = threads.shutdownNow();
    awaitThreads(STOP_MILLIS);
  }

  private void stopAccepting() {
    draining.countDown();
    threads.shutdown();
    listeners.forEach(this::closeQuietly);
  }

  private void accept(ServerSocket listener, StoreService store, TransportOptions options) {
    boolean isFailing = false;
    while (!listener.isClosed()) {
      try {
        admit(listener.accept(), store, options);
        isFailing = false;
      } catch (IOException e) {
        if (awaitDraining(ACCEPT_PAUSE_MILLIS)) {
          return;
        }
        if (!isFailing) {
          log.warn(
              "cannot accept a client connection; check the limit of open files",
              field("transport", descriptor.name()),
              field("error", e.toString()));
        }
        isFailing = true;
      }
    }
  }

  private void admit(Socket socket, StoreService store, TransportOptions options) {
    if (connections.size() >= Math.min(CONNECTIONS_MAX, options.connectionsMax())) {
      closeQuietly(socket);
      return;
    }
    connections.add(socket);
    try {
      threads.execute(() -> serve(socket, store, options));
    } catch (RejectedExecutionException stopped) {
      connections.remove(socket);
      closeQuietly(socket);
    }
  }

  private void serve(Socket socket, StoreService store, TransportOptions options) {
    long requestBytesMax = (long) options.requestBytesMax() + TransportOptions.FRAMING_BYTES;
    String address = socket.getInetAddress().getHostAddress() + ":" + socket.getPort();
    try (var account = memory.open(address, SocketClient.FIXED_BYTES, () -> closeQuietly(socket))) {
      SocketClient client = new SocketClient(socket, address, store, account, requestBytesMax);
      while (draining.getCount() > 0 && client.awaitRequest()) {
        protocol.serve(client);
      }
    } catch (IOException e) {
      logClosed(e);
    } catch (RuntimeException | LinkageError e) {
      log.error(
          "a request failed unexpectedly",
          field("transport", descriptor.name()),
          field("error", e));
    } finally {
      connections.remove(socket);
      closeQuietly(socket);
    }
  }

  private boolean awaitDraining(long millis) {
    try {
      return draining.await(millis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return true;
    }
  }

  private void awaitThreads(long millis) {
    try {
      var unused = threads.awaitTermination(millis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void closeQuietly(Closeable socket) {
    try {
      socket.close();
    } catch (IOException e) {
      logClosed(e);
    }
  }

  /**
   * Logs a closed connection at debug level, because disconnects and malformed requests are
   * routine.
   */
  private void logClosed(IOException cause) {
    log.log(
        EventLog.Level.DEBUG,
        "a client connection was closed",
        field("transport", descriptor.name()),
        field("error", cause.toString()));
  }
}
