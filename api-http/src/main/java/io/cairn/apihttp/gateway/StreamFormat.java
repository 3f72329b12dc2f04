// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.gateway;

import com.google.protobuf.Descriptors.Descriptor;
import io.cairn.apihttp.exchange.ApiError;
import io.cairn.apihttp.json.MessageText;
import java.io.IOException;
import java.nio.ByteBuffer;

/** The format in which the messages of a streaming call are written into one response. */
public interface StreamFormat {
  /** The content type of the response. */
  String contentType();

  /** The text of an encoded message of {@code type}. */
  MessageText text(Descriptor type, ByteBuffer message) throws IOException;

  /** The text of an error that ends the stream. */
  String error(ApiError error);

  /** The JSON body of a response that fails before its first message. */
  String refusal(ApiError error);

  /** Whether nothing can follow {@code message}, although the call itself continues. */
  boolean isLast(ByteBuffer message) throws IOException;
}
