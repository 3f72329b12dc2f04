// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.call;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.cairn.http2.HeaderBlock;
import io.cairn.http2.HeaderField;
import io.cairn.http2.grpc.GrpcHeaders;
import io.cairn.spi.store.Reason;
import io.grpc.Metadata;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The headers of a gRPC request, divided into protocol headers and call metadata. */
public final class RequestHeaders implements RequestMetadata.Headers {
  private static final String GRPC = GrpcHeaders.CONTENT_TYPE;
  private static final String[] NONE = {};

  /**
   * Timeouts up to this value are treated as already expired. A call with such a timeout must have
   * no effect.
   */
  private static final long EXPIRED_NANOS = 1_000;

  private String method = "";
  private String path = "";
  private String contentType = "";
  private String encoding = "identity";
  private @Nullable String timeout;
  private long timeoutNanos;

  /** The call's metadata, stored as alternating header names and values. */
  private String[] metadata = NONE;

  private int metadataLength;

  private RequestHeaders() {}

  /**
   * Parses the request headers. Returns null if {@code fields} do not form a valid HTTP/2 request
   * (RFC 9113, 8.3).
   */
  public static @Nullable RequestHeaders parse(List<HeaderField> fields) {
    RequestHeaders headers = new RequestHeaders();
    for (int i = 0; i < fields.size(); i++) {
      HeaderField field = fields.get(i);
      if (!headers.add(field.name(), field.value())) {
        return null;
      }
    }
    return headers.method.isEmpty() || headers.path.isEmpty() ? null : headers;
  }

  /** Returns null for a supported gRPC request, and the error response for any other request. */
  public @Nullable HeaderBlock refusal() {
    if (!isGrpc(contentType)) {
      return GrpcHeaders.httpError(415, StatusMapping.invalidContentType(contentType));
    }
    if (!method.equals("POST")) {
      return GrpcHeaders.httpError(405, StatusMapping.invalidHttpMethod(method));
    }
    if (timeout != null && timeoutNanos == GrpcTimeout.MALFORMED) {
      return GrpcHeaders.httpError(400, StatusMapping.malformedTimeout(timeout));
    }
    if (timeout != null && timeoutNanos <= EXPIRED_NANOS) {
      return GrpcHeaders.trailersOnly(StatusMapping.of(new Reason.DeadlineExceeded()));
    }
    if (!encoding.equals("identity") && !isGzip()) {
      return GrpcHeaders.trailersOnly(StatusMapping.unknownEncoding(encoding));
    }
    return null;
  }

  public String path() {
    return path;
  }

  /** Whether messages may be compressed. */
  boolean isGzip() {
    return encoding.equals("gzip");
  }

  boolean hasTimeout() {
    return timeout != null;
  }

  long timeoutNanos() {
    return timeoutNanos;
  }

  @Override
  public @Nullable String first(Metadata.Key<String> key) {
    for (int i = 0; i < metadataLength; i += 2) {
      if (metadata[i].equals(key.name())) {
        return decodeUtf8(metadata[i + 1]);
      }
    }
    return null;
  }

  /** Decodes a header value as UTF-8. Each character of {@code bytes} represents one byte. */
  private static String decodeUtf8(String bytes) {
    for (int i = 0; i < bytes.length(); i++) {
      if (bytes.charAt(i) > Byte.MAX_VALUE) {
        return new String(bytes.getBytes(ISO_8859_1), UTF_8);
      }
    }
    return bytes;
  }

  /** Adds a header field. Returns false if the field is forbidden in a request. */
  private boolean add(String name, String value) {
    boolean isValid = true;
    switch (name) {
      case ":method" -> {
        isValid = method.isEmpty();
        method = value;
      }
      case ":path" -> {
        isValid = path.isEmpty();
        path = value;
      }
      case "content-type" -> contentType = value;
      case "grpc-encoding" -> encoding = value;
      case "grpc-timeout" -> {
        timeout = value;
        timeoutNanos = GrpcTimeout.parseNanos(value);
      }
      case ":scheme", ":authority", "te", "user-agent", "grpc-accept-encoding" -> {
        // Skip these headers. Every call has them, and no service reads them.
      }
      case "", "connection" -> isValid = false;
      default -> {
        isValid = name.charAt(0) != ':';
        addMetadata(name, value);
      }
    }
    return isValid;
  }

  private void addMetadata(String name, String value) {
    if (metadataLength == metadata.length) {
      metadata = Arrays.copyOf(metadata, Math.max(6, 2 * metadataLength));
    }
    metadata[metadataLength++] = name;
    metadata[metadataLength++] = value;
  }

  /** Whether a request with this content type is gRPC. */
  public static boolean isGrpc(String type) {
    return type.equals(GRPC)
        || (type.regionMatches(true, 0, GRPC, 0, GRPC.length())
            && (type.length() == GRPC.length() || "+;".indexOf(type.charAt(GRPC.length())) >= 0));
  }
}
