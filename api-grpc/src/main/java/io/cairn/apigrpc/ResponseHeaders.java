// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cairn.apigrpc.http2.HeaderBlock;
import io.cairn.apigrpc.http2.HeaderField;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/** The headers and trailers of gRPC responses. Those of a success are encoded once. */
final class ResponseHeaders {
  static final String CONTENT_TYPE = "application/grpc";

  private static final int HTTP_OK = 200;

  /** A text may quote the request, and clients accept 8 KiB of trailers. */
  private static final int MESSAGE_CHARS_MAX = 7 << 10;

  private static final HexFormat HEX = HexFormat.of().withUpperCase();
  private static final HeaderBlock SUCCESS = withStatus(List.of(), Status.OK);

  /** What precedes the messages. */
  static final HeaderBlock HEADERS = HeaderBlock.of(headers(HTTP_OK));

  private ResponseHeaders() {}

  /** What follows the messages. */
  static HeaderBlock trailers(Status status) {
    return status.isOk() ? SUCCESS : withStatus(List.of(), status);
  }

  /** A whole response without messages. */
  static HeaderBlock trailersOnly(Status status) {
    return trailersOnly(HTTP_OK, status);
  }

  /** The same for a client that may understand HTTP only. */
  static HeaderBlock trailersOnly(int httpStatus, Status status) {
    return withStatus(headers(httpStatus), status);
  }

  private static List<HeaderField> headers(int httpStatus) {
    return List.of(
        new HeaderField(":status", Integer.toString(httpStatus)),
        new HeaderField("content-type", CONTENT_TYPE));
  }

  private static HeaderBlock withStatus(List<HeaderField> before, Status status) {
    List<HeaderField> fields = new ArrayList<>(before);
    fields.add(new HeaderField("grpc-status", Integer.toString(status.getCode().value())));
    String text = status.getDescription();
    if (text != null) {
      fields.add(new HeaderField("grpc-message", percentEncoded(text)));
    }
    return HeaderBlock.of(fields);
  }

  private static String percentEncoded(String text) {
    byte[] bytes = text.getBytes(UTF_8);
    StringBuilder encoded = new StringBuilder();
    for (int i = 0; i < bytes.length && encoded.length() < MESSAGE_CHARS_MAX; i++) {
      byte next = bytes[i];
      // A header's value must not begin or end with a space.
      boolean isInside = i > 0 && i < bytes.length - 1 && encoded.length() < MESSAGE_CHARS_MAX - 1;
      if (next == ' ' ? isInside : next > ' ' && next <= '~' && next != '%') {
        encoded.append((char) next);
      } else {
        encoded.append('%').append(HEX.toHexDigits(next));
      }
    }
    return encoded.toString();
  }
}
