// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.gateway;

import com.google.protobuf.Descriptors.Descriptor;
import io.cairn.apihttp.exchange.ApiError;
import io.cairn.apihttp.json.MessageText;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Defines how the messages of a streaming call are written to a single HTTP response. */
public interface StreamFormat {
  /** The content type of the response. */
  String contentType();

  /** Converts an encoded protobuf message of the given {@code type} to text. */
  MessageText text(Descriptor type, ByteBuffer message) throws IOException;

  /** Formats an error that ends the stream. */
  String error(ApiError error);

  /** The JSON body of a response that fails before its first message. */
  String refusal(ApiError error);

  /**
   * Whether the HTTP response must end after {@code message}, even though the gRPC call is still
   * open.
   */
  boolean isLast(ByteBuffer message) throws IOException;
}
