// SPDX-License-Identifier: Apache-2.0
package io.cairn.http2.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cairn.http2.HeaderBlock;
import io.cairn.http2.HeaderField;
import io.grpc.Status;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * Encodes gRPC headers and trailers. The blocks for a successful call are encoded once and reused.
 */
public final class GrpcHeaders {
  /** The content type of requests and responses. */
  public static final String CONTENT_TYPE = "application/grpc";

  private static final int HTTP_OK = 200;

  /**
   * The maximum length of a status message. A message may quote the request, and clients accept
   * only 8 KiB of trailers.
   */
  private static final int MESSAGE_CHARS_MAX = 7 << 10;

  private static final HexFormat HEX = HexFormat.of().withUpperCase();

  /** The headers of a response without metadata. */
  public static final HeaderBlock RESPONSE = response();

  /** The trailers of a successful call. */
  public static final HeaderBlock SUCCESS = trailers(Status.OK);

  private GrpcHeaders() {}

  /** Encodes the headers of a request. */
  public static HeaderBlock request(
      String scheme, String authority, String path, List<HeaderField> metadata) {
    return block(
        List.of(
            new HeaderField(":method", "POST"),
            new HeaderField(":scheme", scheme),
            new HeaderField(":authority", authority),
            new HeaderField(":path", path),
            new HeaderField("content-type", CONTENT_TYPE),
            new HeaderField("te", "trailers")),
        metadata);
  }

  /** Encodes the headers of a response. */
  public static HeaderBlock response(HeaderField... metadata) {
    return block(head(HTTP_OK), List.of(metadata));
  }

  /** Encodes the trailers of a response. */
  public static HeaderBlock trailers(Status status, HeaderField... metadata) {
    return HeaderBlock.of(tail(status, metadata));
  }

  /** Encodes a trailers-only response, which has no messages. */
  public static HeaderBlock trailersOnly(Status status, HeaderField... metadata) {
    return block(head(HTTP_OK), tail(status, metadata));
  }

  /**
   * Encodes a complete error response with an HTTP status, for a client that may not understand
   * gRPC.
   */
  public static HeaderBlock httpError(int httpStatus, Status status) {
    return block(head(httpStatus), tail(status));
  }

  /**
   * Returns the status message from a response's final header {@code fields}. If there is no
   * message, this describes the status code.
   */
  public static String describe(List<HeaderField> fields) {
    String text = HeaderField.find(fields, "grpc-message");
    if (text != null) {
      return percentDecoded(text);
    }
    String code = HeaderField.find(fields, "grpc-status");
    return code != null
        ? "gRPC status " + code
        : "HTTP status " + HeaderField.find(fields, ":status");
  }

  private static HeaderBlock block(List<HeaderField> first, List<HeaderField> second) {
    List<HeaderField> fields = new ArrayList<>(first);
    fields.addAll(second);
    return HeaderBlock.of(fields);
  }

  private static List<HeaderField> head(int httpStatus) {
    return List.of(
        new HeaderField(":status", Integer.toString(httpStatus)),
        new HeaderField("content-type", CONTENT_TYPE));
  }

  private static List<HeaderField> tail(Status status, HeaderField... metadata) {
    List<HeaderField> fields = new ArrayList<>(List.of(metadata));
    fields.add(new HeaderField("grpc-status", Integer.toString(status.getCode().value())));
    String text = status.getDescription();
    if (text != null) {
      fields.add(new HeaderField("grpc-message", percentEncoded(text)));
    }
    return fields;
  }

  /** Decodes percent escapes. An invalid escape is left unchanged. */
  private static String percentDecoded(String text) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    int at = 0;
    while (at < text.length()) {
      boolean isEscape =
          text.charAt(at) == '%'
              && at + 2 < text.length()
              && HexFormat.isHexDigit(text.charAt(at + 1))
              && HexFormat.isHexDigit(text.charAt(at + 2));
      bytes.write(isEscape ? HexFormat.fromHexDigits(text, at + 1, at + 3) : text.charAt(at));
      at += isEscape ? 3 : 1;
    }
    return bytes.toString(UTF_8);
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
