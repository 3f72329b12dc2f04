// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.backup;

import io.cairn.internal.JsonString;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import java.util.List;
import java.util.stream.Collectors;

/** Builds a flat JSON object. Fields appear in the order in which they are added. */
@OnLane("owner")
final class Json {
  private final StringBuilder out = new StringBuilder("{");

  /** Adds a string. */
  Json text(String name, String value) {
    return member(name, JsonString.quote(value));
  }

  /** Adds a list of strings. */
  Json texts(String name, List<String> values) {
    return member(
        name, values.stream().map(JsonString::quote).collect(Collectors.joining(",", "[", "]")));
  }

  /** Adds an unsigned number. */
  Json id(String name, long value) {
    return member(name, Long.toUnsignedString(value));
  }

  /** Adds a list of unsigned numbers. */
  Json ids(String name, List<Long> values) {
    return member(
        name,
        values.stream().map(Long::toUnsignedString).collect(Collectors.joining(",", "[", "]")));
  }

  /** Adds a boolean. */
  Json flag(String name, boolean value) {
    return member(name, Boolean.toString(value));
  }

  /** Returns the finished JSON object as UTF-8 bytes. */
  Bytes bytes() {
    return Bytes.utf8(out + "}");
  }

  private Json member(String name, String value) {
    if (out.length() > 1) {
      out.append(',');
    }
    out.append(JsonString.quote(name)).append(':').append(value);
    return this;
  }
}
