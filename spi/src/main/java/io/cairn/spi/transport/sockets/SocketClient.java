// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.transport.sockets;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.memory.MemoryAccount;
import io.cairn.spi.memory.MemoryCharge;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.StoreService;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.Socket;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * One client connection to a {@link SocketTransport}. A protocol implementation uses it to read
 * requests and send responses.
 */
@OnLane("owner")
public final class SocketClient {
  /** The memory of an idle connection: its input buffer, its socket and its thread. */
  static final int FIXED_BYTES = 16 << 10;

  /**
   * While a request or response is being assembled into one buffer, its bytes are in memory twice.
   * Memory reservations are therefore multiplied by this factor.
   */
  private static final int COPIES = 2;

  private final Socket socket;
  private final String address;
  private final StoreService store;
  private final MemoryAccount account;
  private final MemoryCharge charge;
  private final long requestBytesMax;
  private final InputStream buffer;
  private final InputStream input;

  private long requestBytes;
  private @Nullable String token;

  SocketClient(
      Socket socket,
      String address,
      StoreService store,
      MemoryAccount account,
      long requestBytesMax)
      throws IOException {
    this.socket = socket;
    this.address = address;
    this.store = store;
    this.account = account;
    this.charge = account.newCharge();
    this.requestBytesMax = requestBytesMax;
    this.buffer = new BufferedInputStream(socket.getInputStream());
    this.input = new CountedInput();
    socket.setTcpNoDelay(true);
    socket.setKeepAlive(true);
  }

  /**
   * Returns the stream from which the request is read. A read fails if the request exceeds the size
   * limit or the client's memory limit. To read data whose length the client has declared, use
   * {@link InputStream#readNBytes(int)}, which allocates memory only as bytes arrive.
   */
  public InputStream input() {
    return input;
  }

  /** The store that the transport serves. */
  public StoreService store() {
    return store;
  }

  /** The caller to use for unary requests. It is anonymous until {@link #logIn} is called. */
  public Caller caller() {
    return new Caller(token, null, false, false, new Call(address, account));
  }

  /** Sets the token for later requests. The token must have been issued by the store. */
  public void logIn(String issued) {
    token = issued;
  }

  /**
   * Waits for a result from the store.
   *
   * @throws StoreException if the store has refused the request
   * @throws InterruptedIOException if the transport stops
   */
  public <R> R await(CompletionStage<R> result) throws IOException {
    CompletableFuture<R> future = result.toCompletableFuture();
    try {
      return future.get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof StoreException refusal ? refusal : new IllegalStateException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the transport has stopped");
    }
  }

  /** Sends {@code parts} in one write, and waits until the operating system has accepted them. */
  public void send(Bytes... parts) throws IOException {
    int length = Math.toIntExact(Arrays.stream(parts).mapToLong(Bytes::length).sum());
    reserve(length);
    byte[] all = new byte[length];
    int offset = 0;
    for (Bytes part : parts) {
      part.copyTo(all, offset);
      offset += part.length();
    }
    socket.getOutputStream().write(all);
  }

  /**
   * Releases the previous request's memory, and waits for the next request. Returns false at the
   * end of the input.
   */
  boolean awaitRequest() throws IOException {
    charge.close();
    requestBytes = 0;
    buffer.mark(1);
    boolean hasRequest = buffer.read() >= 0;
    buffer.reset();
    return hasRequest;
  }

  private void reserve(int bytes) throws IOException {
    if (!charge.tryAdd((long) COPIES * bytes)) {
      throw new IOException("the memory limit for client connections is reached");
    }
  }

  private final class CountedInput extends InputStream {
    @Override
    public int read() throws IOException {
      int next = buffer.read();
      count(next < 0 ? 0 : 1);
      return next;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      int count = buffer.read(target, offset, length);
      count(Math.max(0, count));
      return count;
    }

    private void count(int bytes) throws IOException {
      requestBytes += bytes;
      if (requestBytes > requestBytesMax) {
        throw new IOException("the request is longer than " + requestBytesMax + " bytes");
      }
      reserve(bytes);
    }
  }

  /**
   * A call that never reports that it has ended. The connection's thread is blocked during the
   * call, so it cannot notice if the client disconnects.
   */
  private record Call(String remoteAddress, MemoryAccount memory) implements Caller.Endless {}
}
