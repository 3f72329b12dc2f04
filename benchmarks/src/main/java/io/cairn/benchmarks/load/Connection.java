// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks.load;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A connection that carries the load generator's requests. Only one thread may use it. */
interface Connection extends AutoCloseable {
  /**
   * Encodes the headers for a call to {@code path}. The headers include {@code token} if it is not
   * null.
   */
  byte[] headers(String path, @Nullable String token);

  /** Starts a call, which is sent with the next flush. Returns its stream ID: 1, 3, 5 and so on. */
  int call(byte[] headers, byte[] body, int length);

  /** Writes as much as the socket accepts. */
  void flush() throws IOException;

  /** Processes the data that has arrived. */
  void read() throws IOException;

  /** Whether the connection is ready to start calls. */
  boolean isReady();

  /** The maximum number of calls in flight; known once the connection is ready. */
  int callsMax();

  /** The error message of the last failed call, or an empty string if no call has failed. */
  String lastFailure();

  @Override
  void close() throws IOException;
}
