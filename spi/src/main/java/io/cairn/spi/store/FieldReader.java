// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.store;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;

/**
 * A protobuf message whose fields are looked up by their numbers. An absent field is zero or empty,
 * and unknown fields are ignored. Methods throw {@link IllegalArgumentException} if the message is
 * malformed.
 */
public record FieldReader(Bytes encoded) {
  /** Returns the header with which each response of etcd begins. */
  public ResponseHeader header() {
    FieldReader header = message(1);
    return new ResponseHeader(
        header.number(1), header.number(2), header.number(3), header.number(4), header.number(5));
  }

  public HeaderResult headerOnly() {
    return new HeaderResult(header());
  }

  public long number(int field) {
    WireCursor cursor = new WireCursor(encoded);
    return seek(cursor, field << 3) ? cursor.varint() : 0;
  }

  public int integer(int field) {
    return new WireCursor(encoded).toInt(number(field));
  }

  public List<Long> numbers(int field) {
    List<Long> all = new ArrayList<>();
    WireCursor cursor = new WireCursor(encoded);
    while (seek(cursor, field << 3)) {
      all.add(cursor.varint());
    }
    return all;
  }

  public boolean flag(int field) {
    return number(field) != 0;
  }

  /** The last of {@code constants} stands for all unknown numbers (V10). */
  public <E> E constant(int field, E[] constants) {
    long number = number(field);
    return constants[
        number >= 0 && number < constants.length ? (int) number : constants.length - 1];
  }

  public Bytes bytes(int field) {
    WireCursor cursor = new WireCursor(encoded);
    return seek(cursor, field << 3 | 2) ? cursor.bytes() : Bytes.EMPTY;
  }

  public String string(int field) {
    return bytes(field).toUtf8();
  }

  public FieldReader message(int field) {
    return new FieldReader(bytes(field));
  }

  public List<Bytes> repeated(int field) {
    return messages(field, FieldReader::encoded);
  }

  public List<String> strings(int field) {
    return messages(field, each -> each.encoded.toUtf8());
  }

  public <T> List<T> messages(int field, Function<FieldReader, T> decoder) {
    List<T> all = new ArrayList<>();
    WireCursor cursor = new WireCursor(encoded);
    while (seek(cursor, field << 3 | 2)) {
      all.add(decoder.apply(new FieldReader(cursor.bytes())));
    }
    return Collections.unmodifiableList(all);
  }

  /** Returns the events of a watch response, in as few runs as possible (V4). */
  public List<Bytes> events() {
    List<Bytes> all = new ArrayList<>();
    WireCursor cursor = new WireCursor(encoded);
    int start = 0;
    int end = 0;
    while (seek(cursor, EventFormat.TAG_EVENT)) {
      if (cursor.position() - 1 != end) {
        all.add(encoded.slice(start, end));
        start = cursor.position() - 1;
      }
      cursor.skip(EventFormat.TAG_EVENT);
      end = cursor.position();
    }
    all.add(encoded.slice(start, end));
    all.removeIf(Bytes::isEmpty);
    return all;
  }

  private static boolean seek(WireCursor cursor, int wanted) {
    while (cursor.hasMore()) {
      int tag = cursor.tag();
      if (tag == wanted) {
        return true;
      }
      cursor.skip(tag);
    }
    return false;
  }
}
