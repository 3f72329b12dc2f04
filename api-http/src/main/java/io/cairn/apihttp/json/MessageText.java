// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.json;

import io.netty.buffer.ByteBuf;
import java.io.IOException;

/** The text form of an encoded message. The text is produced piece by piece as the client reads. */
@FunctionalInterface
public interface MessageText {
  /**
   * Appends text to {@code piece} until that buffer holds about {@link HttpResponder#PIECE_BYTES}
   * bytes.
   *
   * @return whether the text is complete
   * @throws IOException if the message is malformed
   */
  boolean appendTo(ByteBuf piece) throws IOException;
}
