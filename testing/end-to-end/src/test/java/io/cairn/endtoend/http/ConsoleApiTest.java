// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.http;

import static io.cairn.endtoend.http.HttpServer.base64;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.cairn.client.CairnClient;
import io.cairn.client.Lease;
import io.cairn.distribution.standard.StandardDistribution;
import io.cairn.endtoend.Eventually;
import io.cairn.spi.interceptor.Request;
import io.cairn.spi.store.Refusal;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The endpoints below {@code /console/api/}, in a store with users and an audit log. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ConsoleApiTest {
  private static final String PERMITTED = range("shop/", "shop0");
  private static final String RUN = "{ask:UndoRun,run:one}";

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
    token = logIn("shop");
  }

  private String logIn(String user) throws Exception {
    String login = "{\"name\":\"%s\",\"password\":\"%s\"}".formatted(user, HttpServer.PASSWORD);
    return JsonParser.parseString(server.post("/v3/auth/authenticate", login).body())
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
        "{ask:Undo}",
        "{ask:UndoRun}",
        "{ask:Undo,prefix:'',only:'',except:'',namespace:'',deleted:'9-7',run:'',reverses:''}",
        "{ask:Undo,prefix:'',only:'',except:'',namespace:'',deleted:'',run:'',reverses:'',revision:1,apply:true}",
        "{ask:History,range:{key:'!',end:''}}",
        "{ask:History,range:{key:YQ}}",
        "{ask:Usage,range:{key:null}}",
        "{ask:Age,revision:null}",
        "{ask:Age,revision:1e99}",
        "{ask:Revision,age_millis:-1}"
      })
  void malformedQuestionIsRefused(String question) throws Exception {
    assertThat(server.send(inspect(question, token)).statusCode()).isEqualTo(400);
  }

  @Test
  void undoReadsAndWritesWithThePermissionsOfItsUser() throws Exception {
    long revision;
    try (CairnClient store = CairnClient.of(server.store())) {
      revision = store.put("shop/lost", "x") + 1;
      store.delete("shop/lost");
    }

    assertThat(server.send(inspect(undo("", revision, ""), token)).body())
        .isEqualTo("etcdserver: permission denied\n");
    assertThat(server.send(inspect(undo("shop/", revision, ",apply:true"), token)).statusCode())
        .isEqualTo(200);
    String result =
        Eventually.find(
            "the result",
            Duration.ofMinutes(1),
            () ->
                Optional.of(server.send(inspect(RUN, token)).body())
                    .filter(body -> body.contains("outcomes")));

    assertThat(result).contains("\"name\":\"refused\"").doesNotContain("\"name\":\"restore\"");
    assertThat(server.send(inspect(RUN, logIn("root"))).body()).contains("no record of that undo");
    assertThat(server.send(inspect("{ask:Undos}", token)).body()).contains("INCOMPLETE");
    assertThat(server.send(inspect("{ask:Undos}", logIn("root"))).body()).isEqualTo("[]");
    assertThat(server.send(inspect(undo("shop/l", revision, ",apply:true"), token)).statusCode())
        .as("another selection under the name of a run")
        .isEqualTo(400);
  }

  @Test
  void foreignPageCannotStartAnUndo() throws Exception {
    String question = undo("shop/", 2, ",apply:true");

    assertThat(server.send(inspect(question, token).GET()).statusCode()).isEqualTo(405);
    assertThat(
            server
                .send(inspect(question, token).header("Origin", "http://other.test"))
                .statusCode())
        .isEqualTo(403);
  }

  @Test
  @Tag("slow")
  void undosOfAMemberAreBounded(@TempDir Path directory) throws Exception {
    var faults = new WriteFaults();
    var release = new CompletableFuture<Void>();
    try (HttpServer open = HttpServer.start(new StandardDistribution().with(faults), directory);
        CairnClient store = CairnClient.of(open.store())) {
      long revision = store.put("a", "x") + 1;
      store.delete("a");
      faults.set(_ -> release.join());
      try {
        for (int run = 0; run < 4; run++) {
          assertThat(ask(open, undo("a", revision, ",apply:true").replace("one", "r" + run)))
              .contains("written");
        }
        assertThat(ask(open, undo("a", revision, ""))).contains("4 undos are in progress");
      } finally {
        release.complete(null);
      }
      for (int run = 3; run < 9; run++) {
        String name = "r" + run;
        var _ = ask(open, undo("a", revision, ",apply:true").replace("one", name));
        Eventually.holds(
            name,
            Duration.ofMinutes(1),
            () -> ask(open, RUN.replace("one", name)).contains("outcomes"));
      }
      assertThat(ask(open, RUN.replace("one", "r0"))).contains("it keeps the last 8");

      for (int key = 0; key < 34; key++) {
        store.put("long/" + key + "k".repeat(1_000_000), "");
      }
      assertThat(ask(open, undo("long/", revision, ""))).contains("32 MiB of keys");
    }
  }

  @Test
  void ownLeasesAreThoseWithOnlyReadableKeys() throws Exception {
    try (CairnClient store = CairnClient.of(server.store());
        Lease own = store.lease(Duration.ofMinutes(10));
        Lease shared = store.lease(Duration.ofMinutes(10));
        Lease _ = store.lease(Duration.ofMinutes(10))) {
      store.put("shop/own", "x", own);
      store.put("shop/shared", "x", shared);
      store.put("shared", "x", shared);

      assertThat(server.send(inspect("{ask:OwnLeases}", token)).body())
          .isEqualTo("{\"ids\":[%d],\"all\":true}".formatted(own.id()));
      assertThat(server.post(pathOf("{ask:OwnLeases}"), "").statusCode()).isEqualTo(400);
    }
  }

  @Test
  void policyOnLeasesAppliesToOwnLeases(@TempDir Path directory) throws Exception {
    var policy = new WriteFaults(Request.Kind.LEASE_QUERY);
    policy.set(_ -> {
      throw Refusal.PERMISSION_DENIED.because("leases are private");
    });

    try (HttpServer open = HttpServer.start(new StandardDistribution().with(policy), directory)) {
      assertThat(ask(open, "{ask:OwnLeases}")).contains("leases are private");
    }
  }

  @Test
  void membersAreNotNamedWhileALoginIsPossible() throws Exception {
    assertThat(server.get("/console/api/names").body()).isEqualTo("{}");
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

  private static String undo(String prefix, long deleted, String more) {
    return "{ask:Undo,prefix:'%s',only:'',except:'',namespace:'',deleted:'%d',run:one,reverses:''%s}"
        .formatted(base64(prefix), deleted, more);
  }

  private static String ask(HttpServer member, String question) throws Exception {
    return member.post(pathOf(question), "").body();
  }

  private HttpRequest.Builder inspect(String question, String login) {
    return server
        .request(pathOf(question))
        .header("Authorization", login)
        .POST(HttpRequest.BodyPublishers.noBody());
  }

  private static String pathOf(String question) {
    return "/console/api/inspect?question=" + URLEncoder.encode(question, UTF_8);
  }

  private HttpResponse<String> get(String query) throws Exception {
    return server.send(server.request("/console/api/" + query).header("Authorization", token));
  }

  private static String range(String key, String end) {
    return "range=" + URLEncoder.encode(base64(key) + "," + base64(end), UTF_8);
  }
}
