// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.console;

import com.google.gson.Gson;
import io.cairn.apihttp.exchange.ApiError;
import io.cairn.apihttp.exchange.Exchange;
import io.cairn.apihttp.exchange.HttpResponder;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KvService;
import io.cairn.spi.store.RangeUsage;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;

/**
 * Tells the console how many keys and bytes each key range contains. The store checks that the
 * caller may read each range. A range is written as its start key and its end key, each in Base64,
 * separated by a comma.
 */
final class UsageEndpoints {
  private static final int RANGES_MAX = 32;
  private static final int SIZE_SAMPLE_KEYS = 128;
  private static final int RANKING_SAMPLE_KEYS = 1024;
  private static final int RANKING_WRITES = 10_000;
  private static final int RANKED_MAX = 10;

  /**
   * The maximum length of a key or folder name in the usage ranking. Longer names are omitted to
   * bound the size of the response.
   */
  private static final int NAME_BYTES_MAX = 1024;

  private static final Gson JSON = new Gson();

  private final KvService kv;

  UsageEndpoints(KvService kv) {
    this.kv = kv;
  }

  /** Counts the keys of each range. */
  Exchange counts(HttpRequest request, HttpResponder response) {
    measureNext(Query.of(request, response), 0, new ArrayList<>(), response);
    return Exchange.IGNORES_BODY;
  }

  /** Counts the keys and bytes of each range. */
  Exchange sizes(HttpRequest request, HttpResponder response) {
    measureNext(Query.of(request, response), SIZE_SAMPLE_KEYS, new ArrayList<>(), response);
    return Exchange.IGNORES_BODY;
  }

  /** Measures one range at a time, so that other reads run in between. */
  private void measureNext(Query query, int sampleKeys, List<Size> sizes, HttpResponder response) {
    if (sizes.size() == query.ranges().size()) {
      send(Map.of("sizes", sizes), response);
    } else if (!response.isComplete()) {
      var request = new RangeUsage.Request(query.ranges().get(sizes.size()), sampleKeys, 0);
      response.when(
          kv.usage(query.caller(), request),
          usage -> {
            sizes.add(new Size(usage.keys(), usage.bytes(), usage.isExact()));
            measureNext(query, sampleKeys, sizes, response);
          });
    }
  }

  /** Ranks the folders and keys of one range by their size and by their recent writes. */
  Exchange ranking(HttpRequest request, HttpResponder response) {
    Query query = Query.of(request, response);
    if (query.ranges().size() != 1) {
      throw malformed("a ranking needs exactly one range");
    }
    Folders folders = new Folders(query.number("from", 0), query.number("separator", -1));
    var wanted =
        new RangeUsage.Request(query.ranges().getFirst(), RANKING_SAMPLE_KEYS, RANKING_WRITES);
    response.when(
        kv.usage(query.caller(), wanted).thenApply(usage -> rank(usage, folders)),
        ranking -> send(ranking, response));
    return Exchange.IGNORES_BODY;
  }

  private static Ranking rank(RangeUsage usage, Folders folders) {
    Map<Bytes, Long> bytes = new TreeMap<>();
    usage.sample().forEach(key -> bytes.merge(folders.entryOf(key.key()), key.bytes(), Long::sum));
    Map<Bytes, Long> writes = new TreeMap<>();
    usage.recentWrites().forEach(key -> writes.merge(folders.entryOf(key), 1L, Long::sum));
    return new Ranking(
        new Size(usage.keys(), usage.bytes(), usage.isExact()),
        top(bytes, usage::extrapolate),
        top(writes, LongUnaryOperator.identity()));
  }

  private static List<Ranked> top(Map<Bytes, Long> amounts, LongUnaryOperator scale) {
    return amounts.entrySet().stream()
        .filter(entry -> entry.getKey().length() <= NAME_BYTES_MAX)
        .sorted(Map.Entry.<Bytes, Long>comparingByValue().reversed())
        .limit(RANKED_MAX)
        .map(entry ->
            new Ranked(
                Base64.getEncoder().encodeToString(entry.getKey().toByteArray()),
                scale.applyAsLong(entry.getValue())))
        .toList();
  }

  private static void send(Object body, HttpResponder response) {
    response.send(HttpResponseStatus.OK, HttpResponder.JSON, JSON.toJson(body));
  }

  private static ApiError.Failure malformed(String message) {
    return new ApiError.Failure(ApiError.malformed(message));
  }

  private record Size(long keys, long bytes, boolean exact) {}

  private record Ranked(String key, long amount) {}

  private record Ranking(Size size, List<Ranked> largest, List<Ranked> busiest) {}

  /**
   * Groups keys into folders.
   *
   * @param from the offset in a key at which the search for the separator begins
   * @param separator the byte that ends the name of a folder, or -1 for none
   */
  private record Folders(int from, int separator) {
    /** The folder that contains {@code key}, or the key itself if it is not in a folder. */
    Bytes entryOf(Bytes key) {
      for (int at = Math.max(from, 0); at < Math.min(key.length(), NAME_BYTES_MAX); at++) {
        if (Byte.toUnsignedInt(key.byteAt(at)) == separator) {
          return key.slice(0, at + 1);
        }
      }
      return key;
    }
  }

  private record Query(Caller caller, List<KeyRange> ranges, Map<String, List<String>> parameters) {
    static Query of(HttpRequest request, HttpResponder response) {
      Map<String, List<String>> parameters = new QueryStringDecoder(request.uri()).parameters();
      List<String> ranges = parameters.getOrDefault("range", List.of());
      if (ranges.size() > RANGES_MAX) {
        throw malformed("a request may have at most " + RANGES_MAX + " ranges");
      }
      return new Query(response.caller(), ranges.stream().map(Query::range).toList(), parameters);
    }

    private static KeyRange range(String text) {
      int comma = text.indexOf(',');
      if (comma < 0) {
        throw malformed("a range must be a key and an end, separated by a comma");
      }
      try {
        return new KeyRange(
            Bytes.of(Base64.getDecoder().decode(text.substring(0, comma))),
            Bytes.of(Base64.getDecoder().decode(text.substring(comma + 1))));
      } catch (IllegalArgumentException e) {
        throw malformed("a range must be in Base64: " + e.getMessage());
      }
    }

    int number(String name, int absent) {
      List<String> given = parameters.get(name);
      if (given == null) {
        return absent;
      }
      try {
        return Integer.parseInt(given.getFirst());
      } catch (NumberFormatException e) {
        throw malformed(name + " must be a number, not '" + given.getFirst() + "'");
      }
    }
  }
}
