// SPDX-License-Identifier: Apache-2.0
package io.cairn.http2;

/** The constants of the frame layer (RFC 9113, 4 and 6). */
final class Frames {
  /** The bytes that a client sends before its first frame (RFC 9113, 3.4). */
  static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";

  /** The size of a frame header: length (3 bytes), type (1), flags (1) and stream id (4). */
  static final int HEADER_BYTES = 9;

  /**
   * The maximum payload size of a frame, for both sending and receiving. Every HTTP/2 endpoint must
   * accept payloads of this size.
   */
  static final int PAYLOAD_BYTES_MAX = 16_384;

  /** The initial flow-control window for a connection and for each of its streams. */
  static final int DEFAULT_WINDOW_BYTES = 65_535;

  // The frame types.
  static final int DATA = 0;
  static final int HEADERS = 1;
  static final int PRIORITY = 2;
  static final int RST_STREAM = 3;
  static final int SETTINGS = 4;
  static final int PUSH_PROMISE = 5;
  static final int PING = 6;
  static final int GOAWAY = 7;
  static final int WINDOW_UPDATE = 8;
  static final int CONTINUATION = 9;

  // The frame flags.
  static final int ACK = 0x1;
  static final int END_STREAM = 0x1;
  static final int END_HEADERS = 0x4;
  static final int PADDED = 0x8;
  static final int PRIORITIZED = 0x20;

  // Each setting consists of an identifier (2 bytes) and a value (4 bytes).
  static final int SETTING_BYTES = 6;
  static final int HEADER_TABLE_SIZE = 1;
  static final int ENABLE_PUSH = 2;
  static final int MAX_CONCURRENT_STREAMS = 3;
  static final int INITIAL_WINDOW_SIZE = 4;
  static final int MAX_FRAME_SIZE = 5;
  static final int MAX_HEADER_LIST_SIZE = 6;

  private Frames() {}
}
