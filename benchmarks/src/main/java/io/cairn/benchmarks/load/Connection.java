// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks.load;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A connection that carries the requests of a load. Belongs to one thread. */
interface Connection extends AutoCloseable {
  /** The headers of a call to {@code path}. They include {@code token} unless it is null. */
  byte[] headers(String path, @Nullable String token);

  /** Starts a call, which is sent with the next flush. Returns its stream ID: 1, 3, 5 and so on. */
  int call(byte[] headers, byte[] body, int length);

  /** Writes as much as the socket accepts. */
  void flush() throws IOException;

  /** Processes the data that has arrived. */
  void read() throws IOException;

  /** Whether calls may begin. */
  boolean isReady();

  /** The maximum number of calls in flight; known once the connection is ready. */
  int callsMax();

  /** The message of the last failed call, empty if there is none. */
  String lastFailure();

  @Override
  void close() throws IOException;
}
