// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.FilterReader;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * The input is a request body. The splitter must give the same result however the body is divided,
 * must keep to its limit, and must cut well-formed objects where Gson finds their ends.
 */
final class JsonFuzzTarget {
  private static final int OBJECT_BYTES_MAX = 200;

  private JsonFuzzTarget() {}

  private record Split(List<String> objects, boolean isTooLarge) {}

  static List<byte[]> seeds() {
    return Stream.of(
            "{\"create_request\":{\"key\":\"YQ==\",\"filters\":[\"NOPUT\"]}}\n{\"ID\":-1.5e3}",
            " {\"a\":\"}\\\"\\\\\"}{}\r\n{\"é\":[[],{},null,true]} {\"open\":")
        .map(body -> body.getBytes(UTF_8))
        .toList();
  }

  static void check(byte[] input) {
    Split whole = split(input, input.length);

    assertThat(split(input, 1 + Math.floorMod(Arrays.hashCode(input), 9))).isEqualTo(whole);
    List<JsonElement> expected = leadingObjects(new String(input, UTF_8));
    if (!whole.isTooLarge()) {
      assertThat(whole.objects()).hasSizeGreaterThanOrEqualTo(expected.size());
    }
    for (int i = 0; i < Math.min(expected.size(), whole.objects().size()); i++) {
      assertThat(JsonParser.parseString(whole.objects().get(i))).isEqualTo(expected.get(i));
    }
  }

  private static Split split(byte[] input, int pieceBytes) {
    JsonObjectSplitter splitter = new JsonObjectSplitter(OBJECT_BYTES_MAX);
    List<String> objects = new ArrayList<>();
    for (int at = 0; at < input.length; at += pieceBytes) {
      ByteBuf piece = Unpooled.wrappedBuffer(input, at, Math.min(pieceBytes, input.length - at));
      if (!splitter.take(piece, object -> objects.add(new String(object.toByteArray(), UTF_8)))) {
        return new Split(objects, true);
      }
      assertThat(splitter.size()).isLessThanOrEqualTo(OBJECT_BYTES_MAX);
    }
    return new Split(objects, false);
  }

  /** Returns the objects that precede the first error or non-object value. */
  private static List<JsonElement> leadingObjects(String body) {
    // Reading one character at a time keeps Gson from consuming the start of the next object.
    Reader characters =
        new FilterReader(new StringReader(body)) {
          @Override
          public int read(char[] buffer, int offset, int length) throws IOException {
            return super.read(buffer, offset, Math.min(length, 1));
          }
        };
    List<JsonElement> objects = new ArrayList<>();
    try {
      // Gson skips a byte order mark, which JSON does not allow.
      while (body.indexOf(0xfeff) < 0) {
        JsonReader reader = new JsonReader(characters);
        reader.setStrictness(Strictness.STRICT);
        if (reader.peek() != JsonToken.BEGIN_OBJECT) {
          break;
        }
        objects.add(JsonParser.parseReader(reader));
      }
      return objects;
    } catch (IOException | JsonParseException e) {
      return objects;
    }
  }
}
