// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.json;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.cairn.apihttp.gateway.Gateway;
import io.cairn.apiprotos.etcdserverpb.AuthUserAddRequest;
import io.cairn.apiprotos.etcdserverpb.RangeRequest;
import io.cairn.apiprotos.etcdserverpb.TxnRequest;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

final class RequestJsonTest {
  private static Message parse(String json, Message type) throws IOException {
    Bytes encoded = RequestJson.encode(Bytes.utf8(json), type.getDescriptorForType());
    return type.getParserForType().parseFrom(encoded.toByteArray());
  }

  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("io.cairn.conformancetests.Seeds#ofThisRun")
  void everyRequestThatProtobufsLibraryWritesIsRead(long seed) throws IOException {
    RandomMessages messages = new RandomMessages(seed);
    for (Gateway.Route route : Gateway.routes().values()) {
      Message request = messages.next(route.request());

      assertThat(parse(JsonFormat.printer().print(request), request)).isEqualTo(request);
    }
  }

  @Test
  void fieldsHaveEitherSpellingAndNumbersMayBeText() throws IOException {
    String json =
        """
        {"range_end": "Yg==", "key": "Y\\nQ", "keysOnly": true, "limit": "5.0", "revision": 7e0,
         "sort_order": "DESCEND", "sort_target": "NEW", "unknown": {"key": 1}, "min_mod_revision": null}
        """;

    assertThat(parse(json, RangeRequest.getDefaultInstance()))
        .isEqualTo(
            RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("a"))
                .setRangeEnd(ByteString.copyFromUtf8("b"))
                .setKeysOnly(true)
                .setLimit(5)
                .setRevision(7)
                .setSortOrder(RangeRequest.SortOrder.DESCEND)
                .build());
  }

  /**
   * The protobuf library would either accept these inputs or name a Java class in its error
   * message.
   */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{\"key\": 1234}                  | invalid value for bytes field key: 1234",
        "{\"key\": [1]}                   | invalid value for bytes field key: an array",
        "{\"keys_only\": \"true\"}        | invalid value for bool field keys_only: string",
        "{\"key\": \"YQ\", \"key\": \"\"} | duplicate field \"key\"",
        "{\"keysOnly\": true, \"keys_only\": true} | duplicate field \"keys_only\"",
        "{key: \"YQ\"}                    | invalid JSON at line 1 column 3",
        "{\"key\": \"YQ\"                 | invalid JSON at line 1 column 13",
        "{\"limit\": 1.5}                 | invalid value for int64 field limit: 1.5",
        "{\"limit\": 1e999999999}         | invalid value for int64 field limit: 1e999999999",
        "{\"limit\": 9223372036854775808} | invalid value for int64 field limit:"
            + " 9223372036854775808",
        "{\"key\": \"YQ=\"}               | invalid value for bytes field key: invalid Base64",
        "[]                               | invalid JSON: an object was expected",
      })
  void mistakeIsNamed(String json, String message) {
    assertThatThrownBy(() -> parse(json, RangeRequest.getDefaultInstance()))
        .isInstanceOf(IOException.class)
        .hasMessage(message);
  }

  @Test
  void deepNestingIsRefused() {
    String begin = "{\"success\": [{\"request_txn\": ";
    String json = begin.repeat(20_000) + "{}" + "}]}".repeat(20_000);

    assertThatThrownBy(() -> parse(json, TxnRequest.getDefaultInstance()))
        .isInstanceOf(IOException.class)
        .hasMessageStartingWith("invalid JSON");
  }

  @Test
  void oneofIsSetOnce() {
    String json = "{\"compare\": [{\"version\": 1, \"value\": \"YQ==\"}]}";

    assertThatThrownBy(() -> parse(json, TxnRequest.getDefaultInstance()))
        .hasMessageEndingWith("oneof etcdserverpb.Compare.target_union is already set");
  }

  /** A replacement character would make different names equal. */
  @ParameterizedTest
  @ValueSource(strings = {"a\u00ff", "a\u00ed\u00a0\u0080", "a\\ud800", "\\udc00a"})
  void nameThatIsNotUtf8IsRefused(String bytes) {
    Bytes json = Bytes.of(("{\"name\": \"" + bytes + "\"}").getBytes(ISO_8859_1));

    assertThatThrownBy(() -> RequestJson.encode(json, AuthUserAddRequest.getDescriptor()))
        .isInstanceOf(IOException.class)
        .hasMessageEndingWith("invalid UTF-8");
  }
}
