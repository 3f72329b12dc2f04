// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.endtoend.Concurrent;
import io.cairn.endtoend.Eventually;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.PutRequest;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The console, used in a browser. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Concurrent
final class ConsoleIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final String HELD = "return window.isHeld === true";

  private HttpServer server;
  private Browser browser;
  private String console;

  @BeforeAll
  void start(@TempDir Path folder) throws Exception {
    server = HttpServer.start(folder);
    browser = Browser.start(folder);
    console = server.request("/console/").build().uri().toString();
  }

  /**
   * Unloads the page. Tests modify the page, and changing only the URL fragment would not reset it.
   */
  @BeforeEach
  void leavePage() throws Exception {
    browser.open("about:blank");
  }

  @AfterAll
  void stop() throws Exception {
    browser.close();
    server.close();
  }

  @Test
  void keyIsCreatedEditedComparedAndDeleted() throws Exception {
    browser.open(console + "#keys");
    browser.click("button", "New key");
    browser.type("key", "app/config/web");
    browser.type("value", "port = 80");
    browser.click("button", "Save");
    browser.awaitText("Saved app/config/web.");
    assertThat(server.get("/kv/app/config/web").body()).isEqualTo("port = 80");

    browser.click("button", "Edit");
    browser.type("value", "port = 443");
    browser.click("button", "Save");
    browser.awaitText("version 2");
    browser.click("button", "History");
    browser.awaitText("This was the first version.");
    assertThat(browser.run("return document.querySelector('del').textContent").getAsString())
        .isEqualTo("port = 80");
    assertThat(browser.run("return document.querySelector('ins').textContent").getAsString())
        .isEqualTo("port = 443");

    browser.click("button", "Delete");
    browser.click("button[@value='yes']", "Delete");
    browser.awaitText("This key does not exist.");
    assertThat(server.get("/kv/app/config/web").statusCode()).isEqualTo(404);
  }

  @Test
  void changeOfAnotherClientIsNotOverwritten() throws Exception {
    var _ = server.put("/kv/shared", "mine");
    browser.open(console + "#keys/shared");
    browser.click("button", "Edit");
    browser.type("value", "edited");
    var _ = server.put("/kv/shared", "theirs");

    browser.click("button", "Save");

    browser.awaitText("Not saved: shared has changed since you opened it.");
    assertThat(browser.text()).contains("theirs");
    assertThat(browser.valueOf("dialog textarea")).isEqualTo("edited");
    assertThat(server.get("/kv/shared").body()).isEqualTo("theirs");

    browser.click("button", "Save anyway");

    browser.awaitText("Saved shared.");
    assertThat(server.get("/kv/shared").body()).isEqualTo("edited");
  }

  @Test
  @Tag("soak")
  void textIsKeptUntilItCanBeSaved() throws Exception {
    browser.open(console + "#keys");
    browser.click("button", "New key");
    browser.type("value", "long in the making");
    browser.type("key", "kept");
    var _ =
        browser.run(
            """
            const real = window.fetch;
            window.fetch = (url, options) => {
              if (!url.endsWith('/txn')) {
                return real(url, options);
              }
              window.fetch = real;
              return Promise.reject(new TypeError('down'));
            };
            """);

    browser.press(Browser.ENTER);
    browser.awaitText("The outcome is unknown. The member does not respond.");
    browser.click("button", "Save");

    browser.awaitText("Saved kept.");
    assertThat(server.get("/kv/kept").body()).isEqualTo("long in the making");
  }

  @Test
  @Tag("soak")
  void textIsNotLostByMistake() throws Exception {
    var _ = server.put("/kv/taken", "theirs");
    browser.open(console + "#cluster");
    browser.click("a", "Keys");
    browser.click("button", "New key");
    browser.type("key", "taken");
    browser.type("value", "long in the making");

    browser.press(Browser.ESCAPE);
    browser.awaitText("Your text has not been saved.");
    var _ = browser.run("history.back()");
    browser.click("button", "Save");
    browser.awaitText("Not saved: the key taken already exists.");
    browser.type("key", "free");
    browser.click("button", "Save");

    browser.awaitText("Saved free.");
    browser.awaitText("The cluster is healthy"); // The page to which the reader went back.
    assertThat(server.get("/kv/free").body()).isEqualTo("long in the making");
    assertThat(server.get("/kv/taken").body()).isEqualTo("theirs");
  }

  /** Unlike keys, values have no escapes: backslashes and line breaks are stored literally. */
  @Test
  @Tag("soak")
  void transactionStoresValuesAsTheyAreTyped() throws Exception {
    browser.open(console + "#transaction");
    var _ =
        browser.run(
            """
            const [key, kind, value] = document.querySelector('form .line').children;
            key.value = 'typed';
            kind.value = 'store the value';
            kind.dispatchEvent(new Event('change'));
            value.value = '{"path": "C:\\\\x41"}\\n';
            """);
    browser.click("a", "Keys");
    browser.click("a", "Transaction");

    browser.click("button", "Run");

    browser.awaitText("stored");
    assertThat(server.get("/kv/typed").body()).isEqualTo("{\"path\": \"C:\\x41\"}\n");
  }

  /** Saving changes only the text that the user edited, even if the key contains a line break. */
  @Test
  @Tag("soak")
  void editChangesNothingElse() throws Exception {
    String value = "\ufeffone\r\ntwo\nthree\rfour\n";
    put(server, Bytes.utf8("odd/line\nend"), Bytes.utf8(value));
    browser.open(console + "#keys/odd%2F");
    browser.click("button", "line\\x0aend");
    browser.click("button", "Edit");
    browser.awaitIn("dialog:modal", "Edit");
    var _ =
        browser.run(
            "const text = document.querySelector('[name=value]');"
                + "text.value = text.value.replace('three', '3\\n3');");

    browser.click("button", "Save");

    browser.awaitText("version 2");
    assertThat(server.get("/kv/odd/line%0Aend").body())
        .isEqualTo(value.replace("three\r", "3\r\n3\r\n"));
  }

  private static void put(HttpServer server, Bytes key, Bytes value) {
    var put = PutRequest.of(key, value);
    var _ = server.store().kv().put(Caller.LOCAL, put).toCompletableFuture().join();
  }

  @Test
  @Tag("soak")
  void longKeysAndTextsAreShown() throws Exception {
    String key = "k".repeat(30_000);
    put(server, Bytes.utf8("long/" + key), Bytes.utf8("of a long key"));
    put(server, Bytes.utf8("long/text"), Bytes.utf8("\u6f22".repeat(80_000)));

    browser.open(console + "#keys/long%2F");
    browser.click("button", key);
    browser.awaitText("of a long key");
    browser.click("button", "text");

    browser.awaitText("These are the first");
    assertThat(browser.run("return document.querySelector('pre').textContent").getAsString())
        .matches("\u6f22+");
  }

  /** The response for the first key arrives after the response for the second key. */
  @Test
  @Tag("soak")
  void lateAnswerDoesNotReplaceAnotherKey() throws Exception {
    var _ = server.put("/kv/late/first", "slow");
    var _ = server.put("/kv/late/second", "quick");
    browser.open(console + "#keys/late%2F");
    browser.awaitText("second");
    var _ =
        browser.run(
            """
            const real = window.fetch;
            const held = new Promise((resolve) => { window.release = resolve; });
            window.fetch = async (url, options) => {
              const answer = await real(url, options);
              if (url.startsWith('/kv/') && !window.isHeld) {
                window.isHeld = true;
                await held;
              }
              return answer;
            };
            """);

    browser.click("button", "first");
    Eventually.holds("the first answer is held", PATIENCE, () -> browser.run(HELD).getAsBoolean());
    browser.click("button", "second");
    browser.awaitText("quick");
    var _ = browser.runWaiting("release(); await new Promise((done) => setTimeout(done, 100));");

    assertThat(browser.text()).contains("quick").doesNotContain("slow");
  }

  @Test
  @Tag("soak")
  void newSearchCanBeStoppedToo() throws Exception {
    browser.open(console + "#keys");
    var _ =
        browser.run(
            """
            const real = window.fetch;
            window.fetch = (url, options) => !url.endsWith('/range') ? real(url, options) : new Promise((_, reject) =>
              options.signal.addEventListener('abort', () => reject(options.signal.reason)));
            """);

    for (String wanted : new String[] {"one", "two"}) {
      browser.type("wanted", wanted);
      browser.click("button", "Search");
    }

    assertThat(browser.runWaiting("await 0; return document.body.innerText").getAsString())
        .contains("Stop");
  }

  @Test
  @Tag("soak")
  void moreLeasesThanAreReadAreCounted() throws Exception {
    browser.open(console + "#keys");
    var _ =
        browser.run(
            """
            const real = window.fetch;
            const leases = Array.from({length: 100000}, (_, at) => ({ID: String(7587848943239472000n + BigInt(at))}));
            window.fetch = (url, options) => url.endsWith('/lease/leases')
              ? Promise.resolve(new Response(JSON.stringify({leases}))) : real(url, options);
            location.hash = 'leases';
            """);

    browser.awaitText("More than ");
    browser.awaitText("694d"); // Their ids in hexadecimal begin so.
  }

  /**
   * A member loses its own tokens when it restarts, but the login remains valid on the other
   * members.
   */
  @Test
  @Tag("soak")
  void loginEndsWithTheMemberOfThePageOnly() throws Exception {
    browser.open(console);

    String users =
        browser
            .runWaiting(
                """
                const {call, user} = await import('/console/api.js');
                const real = window.fetch;
                window.fetch = async () => new Response(
                  JSON.stringify({message: 'etcdserver: invalid auth token'}), {status: 401});
                sessionStorage.setItem('cairn-user', 'ann');
                await call('maintenance/status', {}, {member: 'http://other'}).catch(() => {});
                const afterOther = user();
                await call('maintenance/status').catch(() => {});
                window.fetch = real;
                return afterOther + ', ' + user();
                """)
            .getAsString();

    assertThat(users).isEqualTo("ann, null");
  }

  @Test
  void keysAndValuesStayText() throws Exception {
    String markup = "<img src=x onerror=document.title='run'>";
    var _ = server.put("/kv/markup/%3Cb%3Ebold%3C%2Fb%3E", markup);
    browser.open(console + "#keys/markup%2F");
    browser.click("button", "<b>bold</");
    browser.click("button", "b>");

    browser.awaitText(markup);

    assertThat(browser.run("return document.querySelectorAll('b, img').length").getAsInt())
        .isZero();
    assertThat(browser.run("return document.title").getAsString()).isEqualTo("Keys – Cairn");
  }

  @Test
  @Tag("soak")
  void foldersOfManyKeysCostLittle() throws Exception {
    for (int folder = 0; folder < 3; folder++) {
      for (int key = 0; key < 250; key++) {
        var _ = server.put("/kv/many/f" + folder + "/" + key, "v");
      }
    }
    browser.open(console + "#leases");
    var _ = browser.run("performance.clearResourceTimings()");
    browser.open(console + "#keys/many%2F");
    browser.awaitText("f2/");

    long requests =
        browser
            .run(
                "return performance.getEntriesByType('resource').filter(e =>"
                    + " e.name.endsWith('/range')).length")
            .getAsLong();
    assertThat(requests).isLessThanOrEqualTo(4);
  }

  @Test
  @Tag("soak")
  void valueIsShownInTheFormThatSuitsIt() throws Exception {
    for (String service : new String[] {"billing", "search", "web"}) {
      String value = "{\"name\":\"%s\",\"replicas\":3,\"ports\":[80,443]}".formatted(service);
      var _ = server.put("/kv/services/" + service, value);
    }
    browser.open(console + "#keys/services%2Fweb");
    browser.awaitText("\"replicas\": 3");
  }

  @Test
  void changesAppearAsTheyHappen() throws Exception {
    browser.open(console + "#changes/live");
    browser.awaitText("Waiting for changes");

    var _ = server.put("/kv/live/one", "first value");

    browser.awaitText("first value");

    put(server, Bytes.utf8("live/bytes"), Bytes.of(new byte[] {'a', (byte) 0xff}));

    browser.awaitText("61 ff");
  }

  /** The second connection meets a proxy that passes on no WebSockets. */
  @Test
  @Tag("soak")
  void noChangeIsMissedWhileTheConnectionIsBroken() throws Exception {
    browser.open(console + "#keys");
    var _ =
        browser.run(
            """
            const real = window.fetch;
            let isCut = false;
            window.WebSocket = class extends WebSocket {
              constructor(url, protocols) {
                super(isCut ? url.replace('/v3/', '/refused/') : url, protocols);
                window.cut = () => {
                  isCut = true;
                  window.fetch = () => Promise.reject(new TypeError('down'));
                  this.close();
                };
              }
            };
            window.mend = () => { window.fetch = real; };
            location.hash = 'changes/broken';
            """);
    browser.awaitText("Waiting for changes");

    var _ = browser.run("cut()");
    browser.awaitText("Trying again");
    var _ = server.put("/kv/broken/one", "meanwhile");
    var _ = browser.run("mend()");

    browser.awaitText("meanwhile");
  }

  @Test
  @Tag("soak")
  void pagesWithoutDataAreShown() throws Exception {
    for (String page : new String[] {"leases", "transaction"}) {
      browser.open(console + "#" + page);
      assertThat(browser.run("return document.getElementById('notice').className").getAsString())
          .isNotEqualTo("bad");
    }
  }

  @Test
  @Tag("soak")
  void keysAreReachedByTheKeyboard() throws Exception {
    for (String key : new String[] {"a", "b", "c"}) {
      var _ = server.put("/kv/keyboard/in/" + key, "value of " + key);
    }
    browser.open(console + "#keys/keyboard%2F");
    browser.awaitText("in/");
    var _ = browser.run("document.querySelector('.list button').focus()");

    browser.press(Browser.ENTER);
    Eventually.holds("the focus is in the folder", PATIENCE, () -> focused().equals("a"));
    browser.press(Browser.DOWN, Browser.DOWN, Browser.ENTER);

    browser.awaitText("value of c");
    assertThat(focused()).isEqualTo("c");
  }

  private String focused() throws Exception {
    return browser.run("return document.activeElement.textContent").getAsString();
  }
}
