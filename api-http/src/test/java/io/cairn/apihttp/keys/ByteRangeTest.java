// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** RFC 9110, section 14, for a value of ten bytes. */
final class ByteRangeTest {
  private static final int SIZE = 10;
  private static final String TAG = "\"7\"";

  private final HttpRequest request =
      new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/kv/a");

  private @Nullable String contentRange() {
    ByteRange range = ByteRange.of(request, SIZE, TAG);
    return range == null ? null : range.contentRange(SIZE);
  }

  @ParameterizedTest
  @CsvSource({
    "bytes=0-0, bytes 0-0/10",
    "bytes=2-4, bytes 2-4/10",
    "bytes=5-, bytes 5-9/10",
    "bytes=5-999999999999999999, bytes 5-9/10",
    "bytes=-3, bytes 7-9/10",
    "bytes=-30, bytes 0-9/10",
    "bytes=10-, bytes */10",
    "bytes=-0, bytes */10",
    "bytes=4-2,",
    "bytes=-,",
    "'bytes=0-1,3-4',",
    "bytes=a-b,",
    "items=0-1,",
  })
  void wantedPartIsThatOfTheRfc(String range, @Nullable String contentRange) {
    request.headers().set("Range", range);

    assertThat(contentRange()).isEqualTo(contentRange);
  }

  @Test
  void clientThatContinuesAnotherValueGetsAllOfIt() {
    request.headers().set("Range", "bytes=5-").set("If-Range", TAG);
    assertThat(contentRange()).isEqualTo("bytes 5-9/10");

    request.headers().set("If-Range", "\"6\"");
    assertThat(contentRange()).isNull();
  }
}
