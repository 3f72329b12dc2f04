// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import io.cairn.spi.store.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * A unit of transfer on a stream.
 *
 * @param id the id of the request, in a request or its response; otherwise 0
 */
record Frame(Kind kind, long id, Bytes payload) {

  /** The type of a frame. */
  enum Kind {
    /** A message for the receiver of the channel. */
    MESSAGE(0),
    /** A request, which expects a response. */
    REQUEST(1),
    /** The response to a request. */
    RESPONSE(2),
    /** The reason why a request failed, as UTF-8. */
    FAILURE(3),
    /** Requests a {@link #PONG}. */
    PING(4),
    /** Shows that the other member is running and reading. */
    PONG(5),
    /** Asks the member that has opened the stream for a {@link CallBack} on each channel. */
    CALL_BACK(6),
    /** Says that nothing arrives on the receiver's own consensus stream. */
    SILENT(7);

    private static final Kind[] ALL = values();

    private final byte number;

    Kind(int number) {
      this.number = (byte) number;
    }

    /** Returns the byte that represents this frame kind on the wire. */
    byte number() {
      return number;
    }

    /** Returns the frame kind that is encoded as {@code number}, or null if there is none. */
    static @Nullable Kind of(byte number) {
      for (Kind kind : ALL) {
        if (kind.number == number) {
          return kind;
        }
      }
      return null;
    }
  }

  static final Frame PING = new Frame(Kind.PING, 0, Bytes.EMPTY);
  static final Frame PONG = new Frame(Kind.PONG, 0, Bytes.EMPTY);
  static final Frame CALL_BACK = new Frame(Kind.CALL_BACK, 0, Bytes.EMPTY);
  static final Frame SILENT = new Frame(Kind.SILENT, 0, Bytes.EMPTY);

  static Frame message(Bytes payload) {
    return new Frame(Kind.MESSAGE, 0, payload);
  }
}
