// SPDX-License-Identifier: Apache-2.0
package io.cairn.harness;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/** Forwards TCP connections. Its user decides where each one leads, and what its data suffers. */
public final class TcpRelay implements AutoCloseable {
  private static final int BACKLOG = 100;
  private static final int CHUNK_BYTES = 64 << 10;
  private static final int DELAYED_CHUNKS_MAX = 256;

  /** Serves each connection on a thread of its own. */
  public interface Router {
    /** Forwards the connection, or refuses it by returning. */
    void route(Connection connection) throws IOException;
  }

  /** Carries one direction of a connection. Nothing more is read while it blocks. */
  public interface Carrier {
    /** Writes or drops a chunk. An exception breaks the connection. */
    void carry(OutputStream out, byte[] chunk) throws IOException, InterruptedException;
  }

  private interface Task {
    void run() throws IOException, InterruptedException;
  }

  private final List<Connection> connections = new CopyOnWriteArrayList<>();
  private final ServerSocket listener;

  /** Listens on a free port of {@code address}. */
  public TcpRelay(InetAddress address, Router router) throws IOException {
    listener = new ServerSocket(0, BACKLOG, address);
    Thread.ofPlatform().daemon().name("relay").start(() -> accept(router));
  }

  /** The port that clients dial. */
  public int port() {
    return listener.getLocalPort();
  }

  /** Stops listening, and closes all connections. */
  @Override
  public void close() throws IOException {
    listener.close();
    connections.forEach(Connection::close);
  }

  private void accept(Router router) {
    try {
      while (true) {
        Connection connection = new Connection(listener.accept());
        connections.add(connection);
        var _ = connection.closed.thenRun(() -> connections.remove(connection));
        connection.start(() -> router.route(connection));
      }
    } catch (IOException e) {
      if (!listener.isClosed()) {
        throw new UncheckedIOException("the relay at port " + port() + " cannot accept", e);
      }
    } finally {
      connections.forEach(Connection::close); // One may have arrived while the relay closed.
    }
  }

  /** A client's connection, and its continuation to a server. If one closes, both do. */
  public static final class Connection {
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private final Socket server = new Socket();
    private final Socket client;

    private Connection(Socket client) {
      this.client = client;
    }

    /** The accepted socket. */
    public Socket client() {
      return client;
    }

    /** Forwards data until the connection is closed. */
    public void forward(InetSocketAddress target, Carrier toServer, Carrier toClient)
        throws IOException {
      server.connect(target);
      start(() -> copy(client, server, toServer));
      start(() -> copy(server, client, toClient));
      closed.join();
    }

    /** Forwards data as a longer network path does. Only a buffer's size limits the bandwidth. */
    public void forward(InetSocketAddress target, Duration oneWay) throws IOException {
      server.connect(target);
      start(() -> copyLate(client, server, oneWay));
      start(() -> copyLate(server, client, oneWay));
      closed.join();
    }

    /** Closes both sockets, and interrupts the carriers. */
    public void close() {
      try (server) {
        client.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      } finally {
        closed.complete(null);
      }
    }

    private void copyLate(Socket from, Socket to, Duration delay)
        throws IOException, InterruptedException {
      BlockingQueue<Task> writes = new ArrayBlockingQueue<>(DELAYED_CHUNKS_MAX);
      start(() -> {
        while (true) {
          writes.take().run();
        }
      });
      copy(
          from,
          to,
          (out, chunk) -> {
            long dueNanos = System.nanoTime() + delay.toNanos();
            writes.put(() -> {
              Thread.sleep(Duration.ofNanos(dueNanos - System.nanoTime()));
              out.write(chunk);
            });
          });
      writes.put(this::close);
      closed.join();
    }

    private static void copy(Socket from, Socket to, Carrier carrier)
        throws IOException, InterruptedException {
      to.setTcpNoDelay(true);
      OutputStream out = to.getOutputStream();
      byte[] buffer = new byte[CHUNK_BYTES];
      for (int length; (length = from.getInputStream().read(buffer)) >= 0; ) {
        carrier.carry(out, Arrays.copyOf(buffer, length));
      }
    }

    /** The connection lasts until the first of its tasks finishes. */
    private void start(Task task) {
      Thread thread =
          Thread.ofPlatform()
              .daemon()
              .name("relay")
              .start(() -> {
                try {
                  task.run();
                } catch (IOException | InterruptedException _) {
                  // Both sides learn of the failure when their sockets close.
                } finally {
                  close();
                }
              });
      var _ = closed.thenRun(thread::interrupt);
    }
  }
}
