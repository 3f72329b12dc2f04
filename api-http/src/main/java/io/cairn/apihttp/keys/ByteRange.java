// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.keys;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The byte range of a value that a client requests (RFC 9110, section 14).
 *
 * @param from the start offset, inclusive
 * @param to the end offset, exclusive
 */
record ByteRange(int from, int to) {
  private static final Pattern ONE = Pattern.compile("bytes=(\\d{0,18})-(\\d{0,18})");

  /**
   * Returns the requested range within a value of {@code size} bytes, or null for the whole value.
   * The header is ignored if it is malformed or lists several ranges, as the RFC permits. The range
   * is empty if it begins after the end of the value.
   *
   * @param tag the current entity tag; if {@code If-Range} names a different tag, the client gets
   *     the whole value
   */
  static @Nullable ByteRange of(HttpRequest request, int size, String tag) {
    Matcher range = ONE.matcher(request.headers().get(HttpHeaderNames.RANGE, ""));
    String known = request.headers().get(HttpHeaderNames.IF_RANGE, tag);
    if (!range.matches() || range.group().length() == "bytes=-".length() || !known.equals(tag)) {
      return null;
    }
    if (range.group(1).isEmpty()) {
      long last = Long.parseLong(range.group(2));
      return new ByteRange((int) Math.max(0, size - last), size);
    }
    long from = Long.parseLong(range.group(1));
    long last = range.group(2).isEmpty() ? size - 1L : Long.parseLong(range.group(2));
    if (last < from && !range.group(2).isEmpty()) {
      return null;
    }
    return from >= size
        ? new ByteRange(size, size)
        : new ByteRange((int) from, (int) Math.min(size, last + 1));
  }

  boolean isEmpty() {
    return from == to;
  }

  /** The value of the {@code Content-Range} header. */
  String contentRange(int size) {
    return isEmpty() ? "bytes */" + size : "bytes " + from + "-" + (to - 1) + "/" + size;
  }
}
