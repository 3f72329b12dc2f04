// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.cairn.apihttp.exchange.ApiError;
import io.cairn.apiprotos.etcdserverpb.Compare;
import io.cairn.apiprotos.etcdserverpb.Compare.CompareResult;
import io.cairn.apiprotos.etcdserverpb.RequestOp;
import io.cairn.apiprotos.etcdserverpb.TxnRequest;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class KeyConditionsTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("a");

  private final HttpRequest request =
      new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.PUT, "/kv/a");

  private TxnRequest guard() {
    return KeyConditions.guard(request, KEY, RequestOp.getDefaultInstance());
  }

  @Test
  void changeWithoutConditionComparesNothing() {
    assertThat(guard().getCompareList()).isEmpty();
    assertThat(guard().getSuccessCount()).isEqualTo(1);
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

    assertThat(guard().getCompareList())
        .singleElement()
        .returns(KEY, Compare::getKey)
        .returns(result, Compare::getResult)
        .returns(revision, Compare::getModRevision);
    assertThat(guard().getFailure(0).getRequestRange().getKey()).isEqualTo(KEY);
  }

  @Test
  void tagThatIsNoRevisionIsRefused() {
    request.headers().set("If-Match", "W/\"7\"");

    assertThatThrownBy(this::guard)
        .isInstanceOf(ApiError.Failure.class)
        .hasMessageContainingAll("entity tag", "W/\"7\"");
  }
}
