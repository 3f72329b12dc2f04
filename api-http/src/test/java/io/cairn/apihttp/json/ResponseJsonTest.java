// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.cairn.apihttp.exchange.HttpResponder;
import io.cairn.apihttp.gateway.Gateway;
import io.cairn.apiprotos.etcdserverpb.AuthUserListResponse;
import io.cairn.apiprotos.etcdserverpb.RangeResponse;
import io.cairn.apiprotos.etcdserverpb.ResponseOp;
import io.cairn.apiprotos.etcdserverpb.TxnResponse;
import io.cairn.apiprotos.mvccpb.KeyValue;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class ResponseJsonTest {
  private static String text(MessageText text) throws IOException {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    boolean isComplete;
    do {
      ByteBuf piece = Unpooled.buffer();
      isComplete = text.appendTo(piece);
      assertThat(piece.readableBytes()).isLessThan(2 * HttpResponder.PIECE_BYTES);
      all.writeBytes(ByteBufUtil.getBytes(piece));
    } while (!isComplete);
    return all.toString(UTF_8);
  }

  private static ByteBuffer encoded(Message message) {
    return ByteBuffer.wrap(message.toByteArray());
  }

  private static String json(Message message, boolean isStreamed) throws IOException {
    return text(
        new ResponseJson(message.getDescriptorForType(), isStreamed).of(encoded(message), true));
  }

  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("io.cairn.conformancetests.Seeds#ofThisRun")
  void everyResponseIsWrittenAsByProtobufsLibrary(long seed) throws IOException {
    RandomMessages messages = new RandomMessages(seed);
    for (Gateway.Route route : Gateway.routes().values()) {
      Message response = messages.next(route.response());

      assertThat(JsonParser.parseString(json(response, false)))
          .as(route.method())
          .isEqualTo(
              JsonParser.parseString(
                  JsonFormat.printer().preservingProtoFieldNames().print(response)));
    }
  }

  @Test
  void charactersOfHtmlAreEscapedInStreamsOnlyAsByEtcd() throws IOException {
    Message users = AuthUserListResponse.newBuilder().addUsers("<a&é='>").build();

    assertThat(json(users, false)).isEqualTo("{\"users\":[\"<a&é='>\"]}");
    assertThat(json(users, true))
        .isEqualTo("{\"result\":{\"users\":[\"\\u003ca\\u0026é='\\u003e\"]}}\n");
  }

  @Test
  void repeatedFieldGoesOnFromPartToPart() throws IOException {
    ResponseJson json = new ResponseJson(RangeResponse.getDescriptor(), false);
    Message kvs = RangeResponse.newBuilder().addKvs(KeyValue.newBuilder().setVersion(1)).build();
    Message tail = RangeResponse.newBuilder().setCount(2).build();

    String all =
        text(json.of(encoded(kvs), false))
            + text(json.of(encoded(kvs), false))
            + text(json.of(encoded(tail), true));

    assertThat(all)
        .isEqualTo("{\"kvs\":[{\"version\":\"1\"},{\"version\":\"1\"}],\"count\":\"2\"}");
  }

  @Test
  void responseMayBeNestedToAnyDepth() throws IOException {
    TxnResponse response = TxnResponse.getDefaultInstance();
    for (int i = 0; i < 200; i++) {
      response =
          TxnResponse.newBuilder()
              .addResponses(ResponseOp.newBuilder().setResponseTxn(response))
              .build();
    }

    assertThat(json(response, false))
        .isEqualTo("{\"responses\":[{\"response_txn\":".repeat(200) + "{}" + "}]}".repeat(200));
  }
}
