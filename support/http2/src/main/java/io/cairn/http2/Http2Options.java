// SPDX-License-Identifier: Apache-2.0
package io.cairn.http2;

/**
 * The limits of a connection.
 *
 * @param streamsMax how many streams may be open at a time
 * @param streamWindowBytes the bytes that the peer may send on a new stream. The value must be at
 *     least the protocol's default, because the peer may use that default until it has read the
 *     settings
 * @param clientPingMillisMin the minimum interval between a client's pings, or 0 for no limit. It
 *     applies only while the client is receiving no responses
 * @param idleMillis the idle time after which this side pings, 0 for never
 * @param pingTimeoutMillis the further idle time after which this side closes the connection, 0 for
 *     never
 */
public record Http2Options(
    int streamsMax,
    int streamWindowBytes,
    long clientPingMillisMin,
    long idleMillis,
    long pingTimeoutMillis) {
  /** Checks that the stream window is at least the protocol's default. */
  public Http2Options {
    if (streamWindowBytes < Frames.DEFAULT_WINDOW_BYTES) {
      throw new IllegalArgumentException(
          "expected a window of at least 65535 bytes, not '" + streamWindowBytes + "'");
    }
  }
}
