// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.transport;

import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthResult;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.StoreService;
import io.cairn.spi.transport.Transport;
import io.cairn.spi.transport.TransportOptions;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A transport for the lines {@code put KEY VALUE}, {@code get KEY} and {@code login USER PASSWORD}.
 */
final class LineTransport implements Transport {
  enum Flaw {
    NONE,
    HIDES_REFUSALS,
    SHARES_LOGINS
  }

  private static final Caller ANONYMOUS = new Caller(null, null, false, false, Caller.Call.ENDLESS);

  private static final int CALLS_MAX = 1000;

  private final Flaw flaw;
  private final AtomicReference<Caller> shared = new AtomicReference<>(ANONYMOUS);
  private final Queue<Closeable> sockets = new ConcurrentLinkedQueue<>();
  private final List<Thread> acceptors = new ArrayList<>();
  private final Semaphore calls = new Semaphore(CALLS_MAX);
  private volatile boolean draining;

  LineTransport(Flaw flaw) {
    this.flaw = flaw;
  }

  @Override
  public PluginDescriptor descriptor() {
    return new PluginDescriptor(
        "lines",
        PluginDescriptor.Kind.TRANSPORT,
        PluginDescriptor.SPI_VERSION,
        "lines of text",
        List.of());
  }

  @Override
  public List<InetSocketAddress> start(
      StoreService store, List<InetSocketAddress> addresses, TransportOptions options)
      throws IOException {
    List<InetSocketAddress> bound = new ArrayList<>();
    for (InetSocketAddress address : addresses) {
      try {
        ServerSocket listener = new ServerSocket(address.getPort(), 50, address.getAddress());
        sockets.add(listener);
        bound.add(new InetSocketAddress(address.getAddress(), listener.getLocalPort()));
        acceptors.add(Thread.ofPlatform().daemon().start(() -> accept(listener, store, options)));
      } catch (IOException e) {
        stop();
        throw new IOException("cannot listen on " + address, e);
      }
    }
    return bound;
  }

  private void accept(ServerSocket listener, StoreService store, TransportOptions options) {
    try {
      while (true) {
        Socket socket = listener.accept();
        sockets.add(socket);
        Thread.ofPlatform().daemon().start(() -> serve(socket, store, options));
      }
    } catch (IOException e) {
      // The transport has stopped.
    }
  }

  private void serve(Socket socket, StoreService store, TransportOptions options) {
    AtomicReference<Caller> login =
        flaw == Flaw.SHARES_LOGINS ? shared : new AtomicReference<>(ANONYMOUS);
    try (socket) {
      InputStream in = new BufferedInputStream(socket.getInputStream());
      while (true) {
        String[] words = readLine(in, options.requestBytesMax()).split(" ", -1);
        if (draining || !calls.tryAcquire()) {
          return;
        }
        try {
          socket
              .getOutputStream()
              .write((respond(store, login, words) + "\n").getBytes(StandardCharsets.US_ASCII));
        } finally {
          calls.release();
        }
      }
    } catch (IOException e) {
      // The connection has ended, or its request is too long.
    }
  }

  private String respond(StoreService store, AtomicReference<Caller> login, String[] words) {
    Caller caller = Objects.requireNonNull(login.get());
    try {
      if (words.length == 3 && words[0].equals("login")) {
        AuthResult result =
            store
                .auth()
                .execute(caller, new AuthRequest.Authenticate(words[1], words[2]))
                .toCompletableFuture()
                .join();
        login.set(
            new Caller(
                ((AuthResult.Token) result).token(), null, false, false, Caller.Call.ENDLESS));
        return "+";
      }
      if (words.length == 3 && words[0].equals("put")) {
        var _ =
            store
                .kv()
                .put(caller, PutRequest.of(Bytes.utf8(words[1]), Bytes.utf8(words[2])))
                .toCompletableFuture()
                .join();
        return "+";
      }
      if (words.length == 2 && words[0].equals("get")) {
        List<Bytes> found =
            store
                .kv()
                .range(caller, RangeRequest.of(KeyRange.single(Bytes.utf8(words[1]))))
                .toCompletableFuture()
                .join()
                .kvs();
        return found.isEmpty()
            ? "+"
            : "+" + KeyValueFormat.decode(found.getFirst()).value().toUtf8();
      }
      return "-unknown command";
    } catch (CompletionException e) {
      return flaw == Flaw.HIDES_REFUSALS ? "+" : "-refused";
    }
  }

  static String readLine(InputStream in, int bytesMax) throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0 || line.length() == bytesMax) {
        throw new IOException("the line is incomplete or too long");
      }
      line.append((char) next);
    }
    return line.toString();
  }

  @Override
  public void drain(long timeoutMillis) {
    draining = true;
    try {
      var _ = calls.tryAcquire(CALLS_MAX, timeoutMillis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void stop() {
    try {
      for (Closeable socket : sockets) {
        socket.close();
      }
      // A port stays bound until its blocked accept has returned.
      for (Thread acceptor : acceptors) {
        acceptor.join();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
