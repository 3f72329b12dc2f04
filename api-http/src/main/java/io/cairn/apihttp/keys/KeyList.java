// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.keys;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.protobuf.ByteString;
import io.cairn.apiprotos.etcdserverpb.RangeResponse;
import io.cairn.apiprotos.mvccpb.KeyValue;
import io.netty.handler.codec.http.QueryStringEncoder;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Formats keys and values as readable JSON. Valid UTF-8 is written as a string. Other data is
 * written as Base64, in a field with a different name.
 */
final class KeyList {
  private static final Gson JSON = new GsonBuilder().disableHtmlEscaping().create();

  private KeyList() {}

  /** Formats a page of a list, including the URL of the next page. */
  static String json(KeyQuery query, RangeResponse page) {
    Map<String, Object> list = new LinkedHashMap<>();
    list.put("revision", page.getHeader().getRevision());
    list.put("keys", page.getKvsList().stream().map(KeyList::describe).toList());
    if (page.getMore()) {
      // All pages of a list are read at one revision.
      long revision =
          query.range().getRevision() > 0
              ? query.range().getRevision()
              : page.getHeader().getRevision();
      QueryStringEncoder next = new QueryStringEncoder("/kv", ISO_8859_1);
      next.addParam("prefix", query.prefix().toString(ISO_8859_1));
      next.addParam("after", page.getKvs(page.getKvsCount() - 1).getKey().toString(ISO_8859_1));
      next.addParam("limit", String.valueOf(query.limit()));
      next.addParam("revision", String.valueOf(revision));
      list.put("next", next.toString());
    }
    return JSON.toJson(list) + "\n";
  }

  /** Formats a key-value pair as one line. */
  static String json(KeyValue kv) {
    return JSON.toJson(describe(kv));
  }

  private static Map<String, Object> describe(KeyValue kv) {
    Map<String, Object> entry = new LinkedHashMap<>();
    put(entry, "key", kv.getKey());
    put(entry, "value", kv.getValue());
    entry.put("revision", kv.getModRevision());
    if (kv.getVersion() > 0) {
      entry.put("version", kv.getVersion());
    }
    if (kv.getLease() != 0) {
      entry.put("lease", Long.toHexString(kv.getLease()));
    }
    return entry;
  }

  private static void put(Map<String, Object> entry, String name, ByteString bytes) {
    if (bytes.isValidUtf8()) {
      entry.put(name, bytes.toString(UTF_8));
    } else {
      entry.put(name + "_base64", Base64.getEncoder().encodeToString(bytes.toByteArray()));
    }
  }
}
