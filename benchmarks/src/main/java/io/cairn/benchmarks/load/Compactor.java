// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks.load;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.Selector;
import java.util.Arrays;

/**
 * A connection that keeps the server compacting: it reads the current revision, compacts up to that
 * revision, waits for completion, and repeats these steps after a short pause.
 */
final class Compactor implements HttpConnection.Receiver, AutoCloseable {
  private static final long PAUSE_NANOS = 100_000_000;
  private static final int GRPC_PREFIX = 5;
  private static final int REVISION_FIELD = 3;

  private final HttpConnection connection;
  private final RequestWriter requests;
  private final byte[] rangeHeaders;
  private final byte[] compactHeaders;
  private State state = State.RESTING;
  private long restsUntil;
  private byte[] response = new byte[0];
  private long compactedTo;
  private long begun;
  private long failed;

  private enum State {
    RESTING,
    LEARNING_THE_REVISION,
    COMPACTING
  }

  Compactor(InetSocketAddress address, Selector selector, RequestWriter requests)
      throws IOException {
    this.connection = new HttpConnection(address, selector, this);
    this.requests = requests;
    this.rangeHeaders = connection.headers("/etcdserverpb.KV/Range");
    this.compactHeaders = connection.headers("/etcdserverpb.KV/Compact");
    this.restsUntil = System.nanoTime();
  }

  /** Starts the next compaction if it is due. */
  void turn(long now) throws IOException {
    if (state == State.RESTING && now - restsUntil >= 0) {
      state = State.LEARNING_THE_REVISION;
      response = new byte[0];
      connection.call(rangeHeaders, requests.buffer(), requests.probe());
      connection.flush();
    }
  }

  /** The number of compactions requested. */
  long begun() {
    return begun;
  }

  /** The number of requests that the server has refused. */
  long failed() {
    return failed;
  }

  /** The error text of the last failure. */
  String lastFailure() {
    return connection.lastFailure();
  }

  @Override
  public void data(int stream, byte[] bytes, int from, int length) {
    if (state == State.LEARNING_THE_REVISION) {
      int had = response.length;
      response = Arrays.copyOf(response, had + length);
      System.arraycopy(bytes, from, response, had, length);
    }
  }

  @Override
  public void ended(int stream, boolean succeeded) {
    long revision = state == State.LEARNING_THE_REVISION && succeeded ? revision(response) : 0;
    if (revision > compactedTo) {
      compactedTo = revision;
      begun++;
      state = State.COMPACTING;
      connection.call(compactHeaders, requests.buffer(), requests.compact(revision));
      return; // The caller flushes after this read.
    }
    failed += succeeded ? 0 : 1;
    state = State.RESTING;
    restsUntil = System.nanoTime() + PAUSE_NANOS;
  }

  @Override
  public void close() throws IOException {
    connection.close();
  }

  /**
   * Reads the revision from the response header. The header is the first field of a response and
   * contains only numbers.
   */
  static long revision(byte[] response) {
    int at = GRPC_PREFIX + 1;
    int end = at + 1 + response[at];
    at++;
    while (at < end) {
      int field = response[at++] >>> 3;
      long value = 0;
      for (int shift = 0; ; shift += 7) {
        byte b = response[at++];
        value |= (long) (b & 0x7f) << shift;
        if (b >= 0) {
          break;
        }
      }
      if (field == REVISION_FIELD) {
        return value;
      }
    }
    return 0;
  }
}
