// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.store.Bytes;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class JsonObjectSplitterTest {
  private final List<String> found = new ArrayList<>();
  private final JsonObjectSplitter objects = new JsonObjectSplitter(40);

  private void add(Bytes object) {
    found.add(new String(object.toByteArray(), UTF_8));
  }

  private boolean take(String part) {
    return objects.take(Unpooled.wrappedBuffer(part.getBytes(UTF_8)), this::add);
  }

  @Test
  void objectsAreCutWhereverTheBodyIsCut() {
    String body = " {\"a\":\"}\\\"{\"}\n{\"b\":[{},{\"ü\":1}]} {}";
    for (byte next : body.getBytes(UTF_8)) {
      assertThat(objects.take(Unpooled.wrappedBuffer(new byte[] {next}), this::add)).isTrue();
    }

    assertThat(found).containsExactly("{\"a\":\"}\\\"{\"}", "{\"b\":[{},{\"ü\":1}]}", "{}");
    assertThat(objects.capacity()).isZero();
  }

  @Test
  void unfinishedObjectIsTheRest() {
    assertThat(take("{} {\"a\":")).isTrue();

    assertThat(found).containsExactly("{}");
    assertThat(objects.rest()).isEqualTo(Bytes.utf8("{\"a\":"));
  }

  @Test
  void objectAboveTheBoundIsRefused() {
    assertThat(take("{\"a\":\"" + "x".repeat(40))).isFalse();
  }
}
