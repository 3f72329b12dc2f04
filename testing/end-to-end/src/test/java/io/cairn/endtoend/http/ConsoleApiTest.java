// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.http;

import static io.cairn.endtoend.http.HttpServer.base64;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The endpoints below {@code /console/api/}, in a store with users and an audit log. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ConsoleApiTest {
  private static final String PERMITTED = range("shop/", "shop0");

  private HttpServer server;
  private String token;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    server =
        HttpServer.start(directory, "--bcrypt-cost=4", "--audit-log=" + directory.resolve("audit"));
    server.putLocally("shop/a/1", "12");
    server.putLocally("shop/a/1", "12");
    server.putLocally("shop/b", "1234567890");
    server.putLocally("secret", "x");
    server.addUser("root");
    server.addUser("shop");
    server.permitReading("shop", "shop/", "shop0");
    server.post("/v3/auth/enable", "{}");
    String login = "{\"name\":\"shop\",\"password\":\"" + HttpServer.PASSWORD + "\"}";
    token =
        JsonParser.parseString(server.post("/v3/auth/authenticate", login).body())
            .getAsJsonObject()
            .get("token")
            .getAsString();
  }

  @AfterAll
  void stop() {
    server.close();
  }

  @Test
  void eachRangeIsMeasured() throws Exception {
    assertThat(get("sizes?" + PERMITTED + "&" + range("shop/b", "")).body())
        .isEqualTo("{\"sizes\":[{\"keys\":2,\"bytes\":26},{\"keys\":1,\"bytes\":16}]}");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "null",
        "[1]",
        "{",
        "{ask:Other}",
        "{ask:Top}",
        "{ask:Top,order:x}",
        "{ask:Usage}",
        "{ask:History,range:{key:'!',end:''}}",
        "{ask:History,range:{key:YQ}}",
        "{ask:Usage,range:{key:null}}",
        "{ask:Age,revision:null}",
        "{ask:Age,revision:1e99}",
        "{ask:Revision,age_millis:-1}"
      })
  void malformedQuestionIsRefused(String question) throws Exception {
    assertThat(get("inspect?question=" + URLEncoder.encode(question, UTF_8)).statusCode())
        .isEqualTo(400);
  }

  @Test
  void partsAreListedOnlyAfterALogin() throws Exception {
    assertThat(get("member").body()).contains("{\"name\":\"memory\",\"kind\":\"storage\"");
    assertThat(server.get("/console/api/member").body())
        .isEqualTo("etcdserver: user name is empty\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"counts", "sizes"})
  void rangeNeedsThePermissionToReadAllOfIt(String path) throws Exception {
    assertThat(get(path + "?" + range("s", "t")).body())
        .isEqualTo("etcdserver: permission denied\n");
    assertThat(server.get("/console/api/" + path + "?" + PERMITTED).body())
        .isEqualTo("etcdserver: user name is empty\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"sizes?range=YQ", "sizes?range=!,", "sizes?range=,"})
  void malformedQueryIsRefused(String query) throws Exception {
    assertThat(get(query).statusCode()).isEqualTo(400);
  }

  @Test
  void numberOfRangesIsBounded() throws Exception {
    assertThat(get("sizes?" + (PERMITTED + "&").repeat(32)).statusCode()).isEqualTo(200);
    assertThat(get("sizes?" + (PERMITTED + "&").repeat(33)).body()).contains("at most 32 ranges");
  }

  private HttpResponse<String> get(String query) throws Exception {
    return server.send(server.request("/console/api/" + query).header("Authorization", token));
  }

  private static String range(String key, String end) {
    return "range=" + URLEncoder.encode(base64(key) + "," + base64(end), UTF_8);
  }
}
