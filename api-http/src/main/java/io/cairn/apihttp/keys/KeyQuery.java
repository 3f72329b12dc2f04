// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.keys;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import io.cairn.apihttp.exchange.ApiError;
import io.cairn.apiprotos.etcdserverpb.RangeRequest;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The parsed query of a request below {@code /kv}.
 *
 * @param range all requested keys, regardless of paging
 * @param prefix the common prefix of the keys of a list
 * @param after the last key of the previous page, empty for the first page
 * @param limit the maximum number of keys on a page
 * @param watches whether the client wants changes instead of the current state
 */
record KeyQuery(
    RangeRequest range, ByteString prefix, ByteString after, long limit, boolean watches) {
  private static final long LIMIT = 100;
  private static final long LIMIT_MAX = 1000;

  private static final Comparator<ByteString> BYTE_ORDER =
      ByteString.unsignedLexicographicalComparator();

  private static final Pattern DURATION = Pattern.compile("(\\d{1,9})(s|m|h|)");

  /** Parses the query of a request for a single key. */
  static KeyQuery ofKey(HttpRequest request, ByteString key) {
    Map<String, List<String>> parameters = parameters(request);
    return new KeyQuery(
        RangeRequest.newBuilder()
            .setKey(key)
            .setRevision(number(parameters, "revision", 0))
            .build(),
        key,
        ByteString.EMPTY,
        1,
        watches(parameters));
  }

  /** Parses the query of a request that lists keys by prefix. */
  static KeyQuery ofList(HttpRequest request) {
    Map<String, List<String>> parameters = parameters(request);
    ByteString prefix = bytes(parameters, "prefix");
    KeyRange keys = KeyRange.prefix(Bytes.of(prefix.toByteArray()));
    return new KeyQuery(
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFrom(keys.key().toByteArray()))
            .setRangeEnd(ByteString.copyFrom(keys.end().toByteArray()))
            .setRevision(number(parameters, "revision", 0))
            .build(),
        prefix,
        bytes(parameters, "after"),
        Math.clamp(number(parameters, "limit", LIMIT), 1, LIMIT_MAX),
        watches(parameters));
  }

  /** The range request for this page. */
  RangeRequest page() {
    RangeRequest.Builder page = range.toBuilder().setLimit(limit);
    ByteString next = after.concat(ByteString.copyFrom(new byte[1]));
    if (BYTE_ORDER.compare(next, range.getKey()) > 0) {
      page.setKey(next);
    }
    return page.build();
  }

  /**
   * Returns the TTL in seconds from the request's {@code ttl} parameter, or 0 if the parameter is
   * absent.
   */
  static long ttlSeconds(HttpRequest request) {
    List<String> ttl = parameters(request).get("ttl");
    if (ttl == null) {
      return 0;
    }
    Matcher duration = DURATION.matcher(ttl.getFirst());
    long count = duration.matches() ? Long.parseLong(duration.group(1)) : 0;
    if (count == 0) {
      throw new ApiError.Failure(
          ApiError.malformed(
              "ttl must be a duration such as 30s, 5m or 1h, not '" + ttl.getFirst() + "'"));
    }
    return switch (duration.group(2)) {
      case "m" -> count * 60;
      case "h" -> count * 3600;
      default -> count;
    };
  }

  private static Map<String, List<String>> parameters(HttpRequest request) {
    return new QueryStringDecoder(request.uri(), ISO_8859_1).parameters();
  }

  /** Whether the query asks for a watch. Both {@code &watch} and {@code &watch=true} do so. */
  private static boolean watches(Map<String, List<String>> parameters) {
    List<String> given = parameters.get("watch");
    return given != null && !given.getFirst().equals("false");
  }

  private static ByteString bytes(Map<String, List<String>> parameters, String name) {
    return ByteString.copyFrom(parameters.getOrDefault(name, List.of("")).getFirst(), ISO_8859_1);
  }

  private static long number(Map<String, List<String>> parameters, String name, long absent) {
    List<String> given = parameters.get(name);
    return given == null ? absent : number(name, given.getFirst());
  }

  /**
   * Parses {@code text} as a number. {@code name} is the parameter or header that the text came
   * from.
   */
  static long number(String name, String text) {
    try {
      return Long.parseLong(text);
    } catch (NumberFormatException e) {
      throw new ApiError.Failure(
          ApiError.malformed(name + " must be a number, not '" + text + "'"));
    }
  }
}
