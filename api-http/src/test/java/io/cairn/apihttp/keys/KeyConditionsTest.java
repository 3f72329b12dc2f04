// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.apihttp.exchange.ApiError;
import io.cairn.apiprotos.etcdserverpb.Compare.CompareResult;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class KeyConditionsTest {
  private final HttpRequest request =
      new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.PUT, "/kv/a");

  @Test
  void changeWithoutConditionComparesNothing() {
    assertThat(KeyConditions.of(request).result()).isNull();
  }

  @ParameterizedTest
  @CsvSource({
    "If-Match, '\"7\"', EQUAL, 7",
    "If-Match, *, NOT_EQUAL, 0",
    "If-None-Match, '\"7\"', NOT_EQUAL, 7",
    "If-None-Match, *, EQUAL, 0",
  })
  void headerIsAComparisonWithTheLastChange(
      String header, String tag, CompareResult result, long revision) {
    request.headers().set(header, tag);

    assertThat(KeyConditions.of(request)).isEqualTo(new KeyConditions(result, revision, null));
  }

  @Test
  void tagThatIsNoRevisionIsRefused() {
    request.headers().set("If-Match", "W/\"7\"");

    assertThatThrownBy(() -> KeyConditions.of(request))
        .isInstanceOf(ApiError.Failure.class)
        .hasMessageContainingAll("entity tag", "W/\"7\"");
  }
}
