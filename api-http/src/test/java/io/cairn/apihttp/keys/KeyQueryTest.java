// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import io.cairn.apihttp.exchange.ApiError;
import io.cairn.apiprotos.etcdserverpb.RangeResponse;
import io.cairn.apiprotos.etcdserverpb.ResponseHeader;
import io.cairn.apiprotos.mvccpb.KeyValue;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class KeyQueryTest {
  private static HttpRequest get(String uri) {
    return new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, uri);
  }

  @Test
  void nextPageBeginsBehindTheLastKeyWhateverBytesItHas() {
    byte[] bytes = {(byte) 0xff, '+', ' ', '&', '%', '=', '#', 0, (byte) 0xc3, (byte) 0xbc, '/'};
    ByteString last = ByteString.copyFrom(bytes);
    KeyQuery first = KeyQuery.ofList(get("/kv?prefix=%FF%2B&limit=1"));
    RangeResponse page =
        RangeResponse.newBuilder()
            .setHeader(ResponseHeader.newBuilder().setRevision(7))
            .addKvs(KeyValue.newBuilder().setKey(last))
            .setMore(true)
            .build();

    String next =
        JsonParser.parseString(KeyList.json(first, page))
            .getAsJsonObject()
            .get("next")
            .getAsString();

    assertThat(KeyQuery.ofList(get(next)).page())
        .isEqualTo(
            first.page().toBuilder()
                .setKey(last.concat(ByteString.copyFrom(new byte[1])))
                .setRevision(7)
                .build());
  }

  @ParameterizedTest
  @CsvSource({
    "/kv, 100",
    "/kv?limit=5, 5",
    "/kv?limit=0, 1",
    "/kv?limit=-9, 1",
    "/kv?limit=5000, 1000"
  })
  void pageIsBounded(String uri, long limit) {
    assertThat(KeyQuery.ofList(get(uri)).page().getLimit()).isEqualTo(limit);
  }

  @ParameterizedTest
  @CsvSource({"'', 0", "?ttl=30, 30", "?ttl=30s, 30", "?ttl=5m, 300", "?ttl=2h, 7200"})
  void timeToLiveIsInSeconds(String query, long seconds) {
    assertThat(KeyQuery.ttlSeconds(get("/kv/a" + query))).isEqualTo(seconds);
  }

  @ParameterizedTest
  @ValueSource(strings = {"?ttl", "?ttl=0", "?ttl=-1s", "?ttl=1d", "?ttl=1.5h", "?ttl=9999999999"})
  void malformedTimeToLiveIsRefused(String query) {
    HttpRequest request = get("/kv/a" + query);

    assertThatThrownBy(() -> KeyQuery.ttlSeconds(request))
        .isInstanceOf(ApiError.Failure.class)
        .hasMessageContainingAll("ttl", "duration");
  }

  @ParameterizedTest
  @CsvSource({"/kv, false", "/kv?watch, true", "/kv?watch=true, true", "/kv?watch=false, false"})
  void changesAreSentOnlyIfWanted(String uri, boolean watches) {
    assertThat(KeyQuery.ofList(get(uri)).watches()).isEqualTo(watches);
  }
}
