// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.exchange;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Metadata;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class GatewayHeadersTest {
  private final HttpRequest request =
      new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.POST, "/v3/kv/range");

  private @Nullable String metadata(String name) {
    return GatewayHeaders.metadataOf(request)
        .get(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER));
  }

  @Test
  void tokenComesFromTheHeaderOrTheProtocolsOfAWebSocket() {
    assertThat(metadata("authorization")).isNull();

    request.headers().set("Sec-WebSocket-Protocol", "Bearer, secret");
    assertThat(metadata("authorization")).isEqualTo("Bearer secret");

    request.headers().set("Authorization", "other");
    assertThat(metadata("authorization")).isEqualTo("other");
  }

  @Test
  void prefixedHeadersAreMetadataUnlessGrpcRefusesTheirNames() {
    request
        .headers()
        .set("Grpc-Metadata-HasLeader", "true")
        .set("Grpc-Metadata-Token-bin", "AAAA")
        .set("Grpc-Metadata-a!", "1")
        .set("Other", "1");

    assertThat(GatewayHeaders.metadataOf(request).keys())
        .containsExactlyInAnyOrder("grpcgateway-accept", "hasleader");
  }

  @ParameterizedTest
  @CsvSource({"'', 0", "0m, 0", "2M, 120000000000", "4m, 4000000", "5u, 5000", "1n, 1", "-1S, 1"})
  void timeoutIsInNanoseconds(String text, long nanos) {
    request.headers().set("Grpc-Timeout", text);

    assertThat(GatewayHeaders.timeoutNanosOf(request)).isEqualTo(nanos);
  }

  @ParameterizedTest
  @ValueSource(strings = {"soon", "1", "--1S", "123456789S", "1s"})
  void malformedTimeoutIsRefused(String text) {
    request.headers().set("Grpc-Timeout", text);

    assertThatThrownBy(() -> GatewayHeaders.timeoutNanosOf(request))
        .isInstanceOf(ApiError.Failure.class)
        .hasMessage("invalid grpc-timeout: " + text);
  }
}
