// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp;

import com.google.protobuf.Descriptors.Descriptor;
import java.io.IOException;
import java.nio.ByteBuffer;

/** The form in which the messages of a streaming call are written into one response. */
interface StreamFormat {
  /** The type of the response. */
  String contentType();

  /** The text of an encoded message of {@code type}. */
  MessageText text(Descriptor type, ByteBuffer message) throws IOException;

  /** The text of an error that ends the stream. */
  String error(ApiError error);

  /** The body, in JSON, of a response that has an error before its first message. */
  String refusal(ApiError error);

  /** Whether nothing can follow {@code message}, although the call itself goes on. */
  boolean isLast(ByteBuffer message) throws IOException;
}
