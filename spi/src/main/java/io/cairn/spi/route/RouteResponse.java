// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.route;

import io.cairn.spi.store.Bytes;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The response of an HTTP route.
 *
 * @param status the HTTP status, from 200 to 599
 * @param headers names and values in printable ASCII, at most 8,000 bytes together. The server sets
 *     the headers that frame the message, such as {@code Content-Length}
 * @param body the whole body
 */
public record RouteResponse(int status, List<Map.Entry<String, String>> headers, Bytes body) {
  private static final int HEADER_BYTES_MAX = 8000;
  private static final Pattern NAME = Pattern.compile("[\\w-]+");
  private static final Pattern VALUE = Pattern.compile("([!-~]([ -~]*[!-~])?)?");
  private static final Pattern FRAMING =
      Pattern.compile(
          "(?i)content-length|transfer-encoding|(proxy-)?connection|keep-alive|upgrade|te");

  /** Checks that the response can be sent over any version of HTTP. */
  public RouteResponse {
    if (status < 200 || status > 599 || ((status == 204 || status == 304) && !body.isEmpty())) {
      throw new IllegalArgumentException(
          "a response of " + body.length() + " bytes cannot have the status " + status);
    }
    headers = headers.stream().map(Map.Entry::copyOf).toList();
    long bytes = 0;
    for (Map.Entry<String, String> header : headers) {
      String name = header.getKey();
      bytes += name.length() + ": \r\n".length() + header.getValue().length();
      if (bytes > HEADER_BYTES_MAX) {
        throw new IllegalArgumentException("the headers exceed " + HEADER_BYTES_MAX + " bytes");
      }
      if (!NAME.matcher(name).matches()
          || FRAMING.matcher(name).matches()
          || !VALUE.matcher(header.getValue()).matches()) {
        throw new IllegalArgumentException("the header '" + name + "' is reserved or malformed");
      }
    }
  }

  /** Returns a response with the status 200. */
  public static RouteResponse of(String contentType, Bytes body) {
    return new RouteResponse(200, List.of(Map.entry("Content-Type", contentType)), body);
  }

  /** Returns plain text with the status 200. */
  public static RouteResponse text(String text) {
    return of("text/plain; charset=utf-8", Bytes.utf8(text));
  }

  /** Returns a JSON document with the status 200. */
  public static RouteResponse json(String json) {
    return of("application/json", Bytes.utf8(json));
  }

  /** Returns a copy with another status. */
  public RouteResponse withStatus(int other) {
    return new RouteResponse(other, headers, body);
  }

  /** Returns a copy with one more header. */
  public RouteResponse withHeader(String name, String value) {
    return new RouteResponse(
        status, Stream.concat(headers.stream(), Stream.of(Map.entry(name, value))).toList(), body);
  }
}
