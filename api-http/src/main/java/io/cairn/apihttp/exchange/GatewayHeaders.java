// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.exchange;

import io.cairn.apigrpc.call.GrpcTimeout;
import io.cairn.apigrpc.call.RequestMetadata;
import io.grpc.Metadata;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Translates HTTP request headers into the metadata of the corresponding gRPC call. */
public final class GatewayHeaders {
  /** The header that marks calls from the gateway, as in etcd. */
  private static final Metadata.Key<String> ACCEPT = RequestMetadata.key("grpcgateway-accept");

  private static final Metadata.Key<String> AUTHORIZATION = RequestMetadata.key("authorization");

  /**
   * A marker in the list of WebSocket subprotocols. A browser sends its token as the list entry
   * after this marker.
   */
  public static final String BEARER = "Bearer";

  private static final String METADATA_PREFIX = "grpc-metadata-";

  /**
   * Matches valid gRPC metadata names. Names that end in {@code -bin} denote binary values and do
   * not match.
   */
  private static final Pattern NAME = Pattern.compile("[0-9a-z_.-]+(?<!-bin)");

  private GatewayHeaders() {}

  /** Converts the request's headers to gRPC call metadata. */
  public static Metadata metadataOf(HttpRequest request) {
    HttpHeaders headers = request.headers();
    Metadata metadata = new Metadata();
    metadata.put(ACCEPT, headers.get(HttpHeaderNames.ACCEPT, "*/*"));
    String authorization = headers.get(HttpHeaderNames.AUTHORIZATION, tokenOf(headers));
    if (authorization != null) {
      metadata.put(AUTHORIZATION, authorization);
    }
    for (Map.Entry<String, String> header : headers) {
      String name = header.getKey().toLowerCase(Locale.ROOT);
      if (name.startsWith(METADATA_PREFIX)) {
        String plain = name.substring(METADATA_PREFIX.length());
        if (NAME.matcher(plain).matches()) {
          metadata.put(RequestMetadata.key(plain), header.getValue());
        }
      }
    }
    return metadata;
  }

  /**
   * Extracts the bearer token from the WebSocket subprotocol list, or returns null. Browsers send
   * the token there because they cannot set headers for a WebSocket.
   */
  private static @Nullable String tokenOf(HttpHeaders headers) {
    String protocols = headers.get(HttpHeaderNames.SEC_WEBSOCKET_PROTOCOL, "");
    return protocols.startsWith(BEARER + ",")
        ? BEARER + " " + protocols.substring(BEARER.length() + 1).strip()
        : null;
  }

  /**
   * Returns the timeout from {@code Grpc-Timeout} in nanoseconds, or 0 for none. As in etcd, zero
   * means no timeout, and a negative timeout has already expired.
   *
   * @throws ApiError.Failure if the header is not a timeout
   */
  public static long timeoutNanosOf(HttpRequest request) {
    String text = request.headers().get("Grpc-Timeout", "");
    if (text.isEmpty()) {
      return 0;
    }
    boolean isNegative = text.startsWith("-");
    long nanos = GrpcTimeout.parseNanos(isNegative ? text.substring(1) : text);
    if (nanos == GrpcTimeout.MALFORMED) {
      throw new ApiError.Failure(ApiError.malformed("invalid grpc-timeout: " + text));
    }
    return isNegative ? Math.min(1, nanos) : nanos;
  }
}
