// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.transport;

/**
 * Limits that every transport enforces.
 *
 * @param requestBytesMax the largest request that the store accepts; a transport allows 524288
 *     bytes more for its own framing
 * @param concurrentStreamsMax how many calls one connection may have open, as an unsigned number
 * @param keepAliveMinMillis the shortest allowed interval between pings of a client
 * @param keepAliveIntervalMillis the idle time after which the server pings, 0 for never
 * @param keepAliveTimeoutMillis how long the server waits for the response to a ping
 * @param connectionsMax the maximum number of client connections, at least one. The limit reflects
 *     the available file descriptors. Further connections are accepted when others have closed
 * @param measuresDurations whether the transport measures how long calls take, which costs more
 *     than counting them
 */
public record TransportOptions(
    int requestBytesMax,
    long concurrentStreamsMax,
    long keepAliveMinMillis,
    long keepAliveIntervalMillis,
    long keepAliveTimeoutMillis,
    int connectionsMax,
    boolean measuresDurations) {
  /** The default limits, which are the same as etcd's. */
  public static final TransportOptions DEFAULT =
      new TransportOptions(1_572_864, 0xffff_ffffL, 5_000, 7_200_000, 20_000);

  /** The bytes that a transport adds to {@link #requestBytesMax} for its own framing. */
  public static final int FRAMING_BYTES = 524_288;

  /** Validates {@code connectionsMax}. */
  public TransportOptions {
    if (connectionsMax < 1) {
      throw new IllegalArgumentException(
          "expected at least one connection, not '" + connectionsMax + "'");
    }
  }

  /** Creates options with duration measurement disabled. */
  public TransportOptions(
      int requestBytesMax,
      long concurrentStreamsMax,
      long keepAliveMinMillis,
      long keepAliveIntervalMillis,
      long keepAliveTimeoutMillis,
      int connectionsMax) {
    this(
        requestBytesMax,
        concurrentStreamsMax,
        keepAliveMinMillis,
        keepAliveIntervalMillis,
        keepAliveTimeoutMillis,
        connectionsMax,
        false);
  }

  /** Creates options with no connection limit and with duration measurement disabled. */
  public TransportOptions(
      int requestBytesMax,
      long concurrentStreamsMax,
      long keepAliveMinMillis,
      long keepAliveIntervalMillis,
      long keepAliveTimeoutMillis) {
    this(
        requestBytesMax,
        concurrentStreamsMax,
        keepAliveMinMillis,
        keepAliveIntervalMillis,
        keepAliveTimeoutMillis,
        Integer.MAX_VALUE);
  }

  /** Returns a copy with the given connection limit. */
  public TransportOptions withConnectionsMax(int max) {
    return new TransportOptions(
        requestBytesMax,
        concurrentStreamsMax,
        keepAliveMinMillis,
        keepAliveIntervalMillis,
        keepAliveTimeoutMillis,
        max,
        measuresDurations);
  }

  /**
   * Returns a modified copy. If {@code measured} is true, the transport measures the duration of
   * each call.
   */
  public TransportOptions withDurations(boolean measured) {
    return new TransportOptions(
        requestBytesMax,
        concurrentStreamsMax,
        keepAliveMinMillis,
        keepAliveIntervalMillis,
        keepAliveTimeoutMillis,
        connectionsMax,
        measured);
  }
}
