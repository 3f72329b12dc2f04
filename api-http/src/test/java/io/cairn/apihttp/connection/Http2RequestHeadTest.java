// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.http2.HeaderField;
import io.netty.handler.codec.http.HttpRequest;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the rules of RFC 9113, 8.2 and 8.3, for the headers of a request. */
final class Http2RequestHeadTest {
  private static final String VALID = ":method=GET :scheme=http :path=/a";

  @Test
  void pseudoHeadersMayComeInAnyOrder() {
    HttpRequest request = Objects.requireNonNull(parse(":authority=h " + VALID + " te=trailers"));

    assertThat(request.uri()).isEqualTo("/a");
    assertThat(request.headers().get("host")).isEqualTo("h");
    assertThat(request.headers().names()).containsExactlyInAnyOrder("host", "te");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        ":scheme=http :path=/a",
        ":method=GET :path=/a",
        ":method=GET :scheme=http :path=",
        VALID + " :path=/b",
        VALID + " :method=PUT",
        VALID + " :status=200",
        VALID + " accept=* :authority=h",
        VALID + " Transfer-Encoding=chunked",
        VALID + " transfer-encoding=chunked",
        VALID + " te=gzip"
      })
  void malformedRequestIsRefused(String fields) {
    assertThat(parse(fields)).isNull();
  }

  private static @Nullable HttpRequest parse(String fields) {
    return Http2Request.requestOf(
        Stream.of(fields.split(" ", -1))
            .map(field -> field.split("=", 2))
            .map(parts -> new HeaderField(parts[0], parts[1]))
            .toList());
  }
}
