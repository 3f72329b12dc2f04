// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The OpenAPI document matches the server's responses. */
final class ApiDescriptionTest {
  @TempDir Path folder;

  @Test
  void describedPathsAreServedAndReferencesResolve() throws Exception {
    try (HttpServer server = HttpServer.start(folder)) {
      JsonObject document =
          JsonParser.parseString(server.get("/openapi.json").body()).getAsJsonObject();

      assertThat(unresolved(document, document)).isEmpty();
      JsonObject paths = document.getAsJsonObject("paths");
      assertThat(paths.keySet()).contains("/kv/{key}", "/v3/kv/range", "/v3/lock/lock");
      for (Map.Entry<String, JsonElement> path : paths.entrySet()) {
        boolean gateway = path.getValue().getAsJsonObject().has("post");
        var answer =
            gateway
                ? server.send(server.request(path.getKey())) // GET, so that nothing is changed
                : server.get(path.getKey().replace("{key}", "none"));
        assertThat(answer.body())
            .as(path.getKey())
            .doesNotContain("404 page not found", "\"Not Found\"");
      }
    }
  }

  private static List<String> unresolved(JsonObject document, JsonElement part) {
    List<String> missing = new ArrayList<>();
    if (part.isJsonArray()) {
      part.getAsJsonArray().forEach(item -> missing.addAll(unresolved(document, item)));
    } else if (part.isJsonObject()) {
      JsonElement reference = part.getAsJsonObject().get("$ref");
      if (reference != null && !resolves(document, reference.getAsString())) {
        missing.add(reference.getAsString());
      }
      part.getAsJsonObject()
          .entrySet()
          .forEach(member -> missing.addAll(unresolved(document, member.getValue())));
    }
    return missing;
  }

  private static boolean resolves(JsonObject document, String reference) {
    JsonObject at = document;
    for (String name : reference.substring("#/".length()).split("/", -1)) {
      if (!at.has(name)) {
        return false;
      }
      at = at.getAsJsonObject(name);
    }
    return true;
  }
}
