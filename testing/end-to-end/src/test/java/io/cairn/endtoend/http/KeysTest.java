// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Keys as resources below {@code /kv}. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class KeysTest {
  @TempDir static Path data;

  private HttpServer server;

  @BeforeAll
  void start() throws Exception {
    server = HttpServer.start(data);
  }

  @AfterAll
  void stop() {
    server.close();
  }

  private HttpResponse<String> delete(String path) throws Exception {
    return server.send(server.request(path).DELETE());
  }

  @Test
  void valueIsTheBody() throws Exception {
    HttpResponse<String> put = server.put("/kv/dir/a%20key", "<b>text</b>");
    HttpResponse<String> got = server.get("/kv/dir/a%20key");

    assertThat(put.statusCode()).isEqualTo(204);
    assertThat(got.body()).isEqualTo("<b>text</b>");
    assertThat(got.headers().map())
        .containsEntry("etag", put.headers().allValues("etag"))
        .containsEntry("content-type", List.of("text/plain; charset=utf-8"))
        .containsEntry("x-content-type-options", List.of("nosniff"));
  }

  @Test
  void headersAloneTellSizeAndTag() throws Exception {
    var tag = server.put("/kv/head", "12345").headers().firstValue("etag");

    HttpResponse<String> head = server.send(server.request("/kv/head").HEAD());

    assertThat(head.statusCode()).isEqualTo(200);
    assertThat(head.body()).isEmpty();
    assertThat(head.headers().firstValue("content-length")).hasValue("5");
    assertThat(head.headers().firstValue("etag")).isEqualTo(tag);
    assertThat(server.send(server.request("/kv/none").HEAD()).statusCode()).isEqualTo(404);
  }

  @Test
  void partOfAValueIsSentWhereOneIsWanted() throws Exception {
    server.put("/kv/digits", "0123456789");

    assertThat(part("bytes=2-4")).isEqualTo("206 bytes 2-4/10 234");
    assertThat(part("bytes=7-")).isEqualTo("206 bytes 7-9/10 789");
    assertThat(part("bytes=-3")).isEqualTo("206 bytes 7-9/10 789");
    assertThat(part("bytes=8-100")).isEqualTo("206 bytes 8-9/10 89");
    assertThat(part("bytes=10-")).isEqualTo("416 bytes */10 the value has 10 bytes\n");
    for (String ignored : List.of("bytes=4-2", "bytes=0-1,3-4", "bytes=-", "lines=1-2")) {
      assertThat(part(ignored)).isEqualTo("200  0123456789");
    }
    assertThat(part("bytes=0-1", "If-Range", "\"1\"")).isEqualTo("200  0123456789");
  }

  private String part(String range, String... headers) throws Exception {
    HttpRequest.Builder request = server.request("/kv/digits").header("Range", range);
    HttpResponse<String> got =
        server.send(headers.length == 0 ? request : request.headers(headers));
    return got.statusCode()
        + " "
        + got.headers().firstValue("Content-Range").orElse("")
        + " "
        + got.body();
  }

  @Test
  void deletedKeyIsNotFound() throws Exception {
    server.put("/kv/gone", "x");

    assertThat(delete("/kv/gone").statusCode()).isEqualTo(204);
    assertThat(delete("/kv/gone").statusCode()).isEqualTo(404);
    assertThat(server.get("/kv/gone").statusCode()).isEqualTo(404);
  }

  @Test
  void writeWithAnOutdatedTagIsRefused() throws Exception {
    String first = server.put("/kv/tagged", "1").headers().firstValue("etag").orElseThrow();
    assertThat(server.put("/kv/tagged", "2", "If-Match", first).statusCode()).isEqualTo(204);

    HttpResponse<String> late = server.put("/kv/tagged", "3", "If-Match", first);

    assertThat(late.statusCode()).isEqualTo(412);
    assertThat(late.body()).startsWith("the key was changed at revision ");
    assertThat(server.get("/kv/tagged").body()).isEqualTo("2");
    assertThat(server.put("/kv/tagged", "4", "If-None-Match", "*").statusCode()).isEqualTo(412);
  }

  @Test
  void tagOfAnotherStoreMatchesNothing(@TempDir Path one, @TempDir Path two) throws Exception {
    String tag;
    try (HttpServer former = HttpServer.start(one, "--log-level=error")) {
      tag = former.put("/kv/a", "former").headers().firstValue("etag").orElseThrow();
    }
    try (HttpServer next = HttpServer.start(two, "--log-level=error")) {
      next.put("/kv/a", "next");

      var part = next.request("/kv/a").headers("If-Range", tag, "Range", "bytes=1-");
      assertThat(next.send(part).body()).isEqualTo("next");
      var again = next.request("/kv/a").header("If-None-Match", tag);
      assertThat(next.send(again).body()).isEqualTo("next");
      var deletion = next.request("/kv/a").header("If-Match", tag).DELETE();
      assertThat(next.send(deletion).statusCode()).isEqualTo(412);
      assertThat(next.put("/kv/a", "edited", "If-Match", tag).statusCode()).isEqualTo(412);
      assertThat(next.put("/kv/a", "edited", "If-Match", tag.replaceAll("-\\w+", "")).statusCode())
          .as("both stores have used the same revision")
          .isEqualTo(204);
    }
  }

  @Test
  void cachesMayKeepNeitherValuesNorLists() throws Exception {
    server.put("/kv/private", "x");

    for (String path : List.of("/kv/private", "/kv/absent", "/kv?prefix=private")) {
      assertThat(server.get(path).headers().allValues("cache-control")).containsExactly("no-store");
    }
    assertThat(server.get("/console/").headers().allValues("cache-control"))
        .containsExactly("no-cache");
  }

  @Test
  void keyWithTimeToLiveHangsOnALease() throws Exception {
    server.put("/kv/short?ttl=5m", "x");

    assertThat(server.get("/kv?prefix=short").body()).contains("\"lease\":\"");
    assertThat(server.put("/kv/short?ttl=soon", "x").statusCode()).isEqualTo(400);
  }

  @Test
  void pagesOfAListHoldEveryKeyOnce() throws Exception {
    for (int i = 0; i < 5; i++) {
      server.put("/kv/page/" + i + "%00%ff", "v" + i);
    }
    StringBuilder all = new StringBuilder();
    String next = "/kv?prefix=page/&limit=2";
    int pages = 0;
    while (next != null) {
      String page = server.get(next).body();
      all.append(page);
      pages++;
      int at = page.indexOf("\"next\":\"");
      next = at < 0 ? null : page.substring(at + 8, page.indexOf('"', at + 8));
    }

    assertThat(pages).isEqualTo(3);
    assertThat(all.toString().split("\"key_base64\"", -1)).hasSize(6);
    assertThat(all).contains("\"value\":\"v0\"", "\"value\":\"v4\"");
  }

  @Test
  void pageBehindAnotherPrefixHasNoOtherKeys() throws Exception {
    server.put("/kv/behind/a1", "x");
    server.put("/kv/behind/b1", "x");

    String page = server.get("/kv?prefix=behind/b&after=behind/a").body();

    assertThat(page).contains("behind/b1").doesNotContain("behind/a1");
  }

  /**
   * Double slashes occur when a script's base URL ends with a slash, and when a key begins with a
   * slash.
   */
  @Test
  void redirectLeavesTheKeyAsItIs() throws Exception {
    HttpResponse<String> redirect = server.get("//kv//shop//greeting?revision=3");

    assertThat(redirect.statusCode()).isEqualTo(307);
    assertThat(redirect.headers().firstValue("location"))
        .hasValue("/kv//shop//greeting?revision=3");
  }

  @Test
  void tooLargeValueIsRefusedWithTheStatusForThat() throws Exception {
    assertThat(server.put("/kv/huge", "x".repeat(1_600_000)).statusCode()).isEqualTo(413);
    assertThat(server.put("/kv/huge", "x".repeat(2 << 20)).statusCode()).isEqualTo(413);
    assertThat(server.put("/kv/huge", "x".repeat(3_000_000)).statusCode()).isEqualTo(413);
  }

  /**
   * For cross-origin pages, a browser sends a preflight request and exposes only the listed
   * headers.
   */
  @Test
  void pagesOfOtherSitesMayMakeConditionalRequests() throws Exception {
    var allowed =
        server.send(
            server
                .request("/kv/shared")
                .header("Access-Control-Request-Method", "PATCH")
                .header("Access-Control-Request-Headers", "if-match,last-event-id")
                .method("OPTIONS", BodyPublishers.noBody()));

    assertThat(allowed.headers().map())
        .containsEntry("access-control-allow-methods", List.of("PATCH"))
        .containsEntry("access-control-allow-headers", List.of("if-match,last-event-id"));
    assertThat(allowed.headers().firstValue("access-control-expose-headers").orElse(""))
        .contains("etag");
  }

  /**
   * A 304 response omits Content-Length, because caches would take it as the cached value's length.
   */
  @Test
  void unchangedValueIsNotSentAgain() throws Exception {
    String tag = server.put("/kv/cached", "12345").headers().firstValue("etag").orElseThrow();

    HttpResponse<String> got =
        server.send(server.request("/kv/cached").header("If-None-Match", tag));

    assertThat(got.statusCode()).isEqualTo(304);
    assertThat(got.headers().firstValue("content-length")).isEmpty();
  }

  /** The server holds several copies of a response in memory while writing it. */
  @Test
  void pageThatWouldBeTooLargeHasFewerKeys() throws Exception {
    String value = "v".repeat(1 << 20);
    for (int i = 0; i < 9; i++) {
      server.put("/kv/large/" + i, value);
    }

    HttpResponse<String> page = server.get("/kv?prefix=large/");

    assertThat(page.statusCode()).isEqualTo(200);
    assertThat(page.body().length()).isLessThan(8 << 20);
    assertThat(page.body().replace(value, "")).contains("large/0", "\"next\"", "limit=100");
  }

  @Test
  void changesAreServerSentEventsThatResumeBehindTheLastOne() throws Exception {
    server.put("/kv/news/a", "1");
    server.put("/kv/news/a", "2");
    String revision =
        server
            .get("/kv/news/a")
            .headers()
            .firstValue("etag")
            .orElseThrow()
            .replaceAll("\"|-.*", "");
    long before = Long.parseLong(revision) - 1;

    HttpResponse<Stream<String>> events =
        server.open(
            server
                .request("/kv?prefix=news/&watch")
                .header("Last-Event-ID", String.valueOf(before)));

    try (Stream<String> lines = events.body()) {
      Iterator<String> line = lines.filter(text -> !text.isEmpty()).iterator();
      assertThat(line.next()).startsWith(": watching since revision ");
      assertThat(line.next()).isEqualTo("id: " + revision);
      assertThat(line.next()).isEqualTo("event: put");
      assertThat(line.next()).contains("\"key\":\"news/a\",\"value\":\"2\"");
    }
    assertThat(events.headers().firstValue("content-type")).hasValue("text/event-stream");
  }

  /** The connection may break before the first event. */
  @Test
  void changesCanBeContinuedBeforeTheFirstOne() throws Exception {
    HttpResponse<Stream<String>> events = server.open(server.request("/kv?prefix=quiet/&watch"));
    String id;
    try (Stream<String> lines = events.body()) {
      Iterator<String> line = lines.iterator();
      assertThat(line.next()).startsWith(": watching since revision ");
      id = line.next();
    }
    server.put("/kv/quiet/a", "missed");

    HttpResponse<Stream<String>> continued =
        server.open(
            server
                .request("/kv?prefix=quiet/&watch")
                .header("Last-Event-ID", id.substring("id: ".length())));

    try (Stream<String> lines = continued.body()) {
      assertThat(lines.filter(line -> line.startsWith("data: ")).findFirst().orElseThrow())
          .contains("missed");
    }
  }
}
