// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.call;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.http2.HeaderField;
import io.cairn.spi.store.Caller;
import io.grpc.Metadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Headers that a client library would not send. */
final class RequestMetadataTest {

  @Test
  void apiVersionMustBeUtf8() {
    assertThat(valid(new byte[0])).isTrue();
    assertThat(valid("3.7".getBytes(UTF_8))).isTrue();
    assertThat(valid("3.7 \u00e9".getBytes(UTF_8))).isTrue();
    assertThat(valid(new byte[] {'3', (byte) 0xff, '7'})).isFalse();
    assertThat(valid(new byte[] {'3', (byte) 0xc3})).isFalse();
    assertThat(RequestMetadata.isValidApiVersion(null)).isTrue();
  }

  @Test
  void ofSeveralValuesTheFirstCounts() {
    List<HeaderField> fields =
        List.of(
            new HeaderField("token", "Bearer a"),
            new HeaderField("token", "b"),
            new HeaderField("hasleader", "false"),
            new HeaderField("hasleader", "true"));
    Metadata metadata = new Metadata();
    fields.forEach(field -> metadata.put(RequestMetadata.key(field.name()), field.value()));

    for (RequestMetadata.Headers headers : List.of(parse(fields), RequestMetadata.of(metadata))) {
      Caller caller = RequestMetadata.caller(headers, null, Caller.Call.ENDLESS);

      assertThat(caller.token()).isEqualTo("a");
      assertThat(caller.requireLeader()).isFalse();
    }
  }

  private static boolean valid(byte[] version) {
    var field = new HeaderField("client-api-version", new String(version, ISO_8859_1));
    return RequestMetadata.isValidApiVersion(RequestMetadata.apiVersion(parse(List.of(field))));
  }

  private static RequestHeaders parse(List<HeaderField> metadata) {
    List<HeaderField> fields = new ArrayList<>(metadata);
    fields.addAll(0, List.of(new HeaderField(":method", "POST"), new HeaderField(":path", "/")));
    return Objects.requireNonNull(RequestHeaders.parse(fields));
  }
}
