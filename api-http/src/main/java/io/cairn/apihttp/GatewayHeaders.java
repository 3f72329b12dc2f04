// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp;

import io.cairn.apigrpc.GrpcTimeout;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** What the headers of an HTTP request say to the call that it stands for. */
final class GatewayHeaders {
  /** Marks calls of the gateway, as etcd's does. */
  private static final Metadata.Key<String> ACCEPT = key("grpcgateway-accept");

  private static final Metadata.Key<String> AUTHORIZATION = key("authorization");

  /** The name of a WebSocket's protocol behind which browsers send a token. */
  static final String BEARER = "Bearer";

  /** Set by {@link #noteClient}, which replaces what a client may have sent under this name. */
  private static final String CLIENT = "cairn-client-address";

  private static final String METADATA_PREFIX = "grpc-metadata-";

  /** Names that gRPC accepts; those of binary values end in {@code -bin}. */
  private static final Pattern NAME = Pattern.compile("[0-9a-z_.-]+(?<!-bin)");

  private GatewayHeaders() {}

  private static Metadata.Key<String> key(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  /** Notes where {@code request} comes from, whatever the client says about that. */
  static void noteClient(HttpRequest request, SocketAddress client) {
    var _ =
        client instanceof InetSocketAddress address
            ? request
                .headers()
                .set(CLIENT, address.getAddress().getHostAddress() + " " + address.getPort())
            : request.headers().remove(CLIENT);
  }

  /** What a connection of gRPC would know about the client. */
  static Attributes attributesOf(HttpRequest request) {
    String client = request.headers().get(CLIENT);
    if (client == null) {
      return Attributes.EMPTY;
    }
    int space = client.indexOf(' ');
    return Attributes.newBuilder()
        .set(
            Grpc.TRANSPORT_ATTR_REMOTE_ADDR,
            new InetSocketAddress(
                client.substring(0, space), Integer.parseInt(client.substring(space + 1))))
        .build();
  }

  /** The headers as the metadata of a call. */
  static Metadata metadataOf(HttpRequest request) {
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
          metadata.put(key(plain), header.getValue());
        }
      }
    }
    return metadata;
  }

  /** Browsers cannot set headers for a WebSocket, but they can name protocols. */
  private static @Nullable String tokenOf(HttpHeaders headers) {
    String protocols = headers.get(HttpHeaderNames.SEC_WEBSOCKET_PROTOCOL, "");
    return protocols.startsWith(BEARER + ",")
        ? BEARER + " " + protocols.substring(BEARER.length() + 1).strip()
        : null;
  }

  /**
   * After how many milliseconds the client gives up, from {@code Grpc-Timeout}; 0 for never.
   *
   * @throws ApiError.Failure if that is no time
   */
  static long timeoutMillisOf(HttpRequest request) {
    String text = request.headers().get("Grpc-Timeout", "");
    if (text.isEmpty()) {
      return 0;
    }
    long nanos = GrpcTimeout.parseNanos(text);
    if (nanos == GrpcTimeout.MALFORMED) {
      throw new ApiError.Failure(ApiError.malformed("invalid grpc-timeout: " + text));
    }
    return Math.max(1, TimeUnit.NANOSECONDS.toMillis(nanos));
  }
}
