// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.audit;

import com.google.gson.stream.JsonWriter;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One line of the audit log.
 *
 * @param wallMillis when the call ended
 * @param user the name of the calling user; empty if there was no user
 * @param remote the address of the client
 * @param call the method
 * @param details what the call was about, as names and values
 * @param keys the keys, if any
 * @param result {@code ok}, or the error returned to the client
 */
record AuditRecord(
    long wallMillis,
    String user,
    String remote,
    String call,
    List<Detail> details,
    @Nullable KeyRange keys,
    String result) {
  /**
   * The maximum length of a string or key. Longer values are truncated, so that queued records take
   * little memory.
   */
  private static final int TEXT_MAX = 512;

  /** The name and value of a request field that is not secret. */
  record Detail(String name, String value) {
    Detail {
      if (value.length() > TEXT_MAX) {
        value = value.substring(0, TEXT_MAX);
      }
    }
  }

  AuditRecord {
    user = user.length() > TEXT_MAX ? user.substring(0, TEXT_MAX) : user;
    keys = keys == null ? null : new KeyRange(cut(keys.key()), cut(keys.end()));
  }

  /**
   * Estimates the record's size in memory. The line written to the audit log is usually shorter.
   */
  int bytes() {
    int bytes = 160 + user.length() + remote.length();
    for (Detail detail : details) {
      bytes += 64 + detail.value().length();
    }
    return keys == null ? bytes : bytes + 96 + keys.key().length() + keys.end().length();
  }

  /** Copies the key, so that the record does not retain the request message. */
  private static Bytes cut(Bytes key) {
    return Bytes.of(key.slice(0, Math.min(TEXT_MAX, key.length())).toByteArray());
  }

  void write(JsonWriter out) throws IOException {
    out.beginObject();
    out.name("ts").value(Instant.ofEpochMilli(wallMillis).toString());
    out.name("user").value(user);
    out.name("remote").value(remote);
    out.name("call").value(call);
    for (Detail detail : details) {
      out.name(detail.name()).value(detail.value());
    }
    if (keys != null) {
      write(out, "key", keys.key());
      if (!keys.isSingle()) {
        write(out, "range_end", keys.end());
      }
    }
    out.name("result").value(result);
    out.endObject();
  }

  /**
   * Writes a key as a JSON field. A key that is not valid UTF-8 is written in Base64 under a
   * different field name, to avoid ambiguity.
   */
  private static void write(JsonWriter out, String name, Bytes key) throws IOException {
    try {
      String text = StandardCharsets.UTF_8.newDecoder().decode(key.asByteBuffer()).toString();
      out.name(name).value(text);
    } catch (CharacterCodingException e) {
      out.name(name + "_base64").value(Base64.getEncoder().encodeToString(key.toByteArray()));
    }
  }
}
