// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.client.CairnClient;
import io.cairn.client.Keys;
import io.cairn.client.Lease;
import io.cairn.distribution.standard.StandardDistribution;
import io.cairn.endtoend.Concurrent;
import io.cairn.environment.FreePorts;
import io.cairn.spi.store.AuthRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** While the store changes, the console shows what is current, and does what its dialogs say. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Concurrent
final class ConsoleCurrencyIT {
  private static final Duration TTL = Duration.ofMinutes(10);

  /** Cuts the page off from its member, until it calls {@code mend}. */
  private static final String CUT =
      """
      const real = window.fetch;
      window.fetch = () => Promise.reject(new TypeError('down'));
      window.mend = () => { window.fetch = real; };
      """;

  private final WriteFaults faults = new WriteFaults();
  private HttpServer server;
  private CairnClient store;
  private Browser browser;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    server =
        HttpServer.start(new StandardDistribution().with(faults), directory, "--bcrypt-cost=4");
    store = CairnClient.of(server.store());
    browser = Browser.start(directory);
  }

  @BeforeEach
  void leavePage() throws Exception {
    faults.clear();
    browser.open("about:blank");
  }

  @AfterAll
  void stop() throws Exception {
    browser.close();
    store.close();
    server.close();
  }

  @Test
  @Tag("soak")
  void cacheKeepsNoValueOfAReplacedStoreOrOfAnEmptyKey(@TempDir Path directory) throws Exception {
    String address = "--listen-client-urls=http://127.0.0.1:" + FreePorts.next();
    for (String value : List.of("first", "second")) {
      try (HttpServer each = HttpServer.start(directory.resolve(value), address)) {
        each.putLocally("same", "value of the " + value);
        each.putLocally("empty", "");

        browser.open(each.console("keys/same"));
        browser.awaitText("value of the " + value);
        browser.click("button", "empty");
        browser.awaitIn("dl", "Size0 B");
        browser.open("about:blank");
      }
    }
  }

  @Test
  void leasesAreCurrentOrMarkedWhateverHasTheFocus() throws Exception {
    try (Lease staying = store.lease(TTL)) {
      store.put("staying", "x", staying);
      try (Lease ending = store.lease(TTL)) {
        store.put("ending", "x", ending);
        browser.open(server.console("leases"));
        browser.clickAt("//tr[contains(., 'staying')]//button");
        browser.click("button", "Cancel");
        browser.select("tbody");

        var _ = browser.run(CUT);
        browser.awaitText("Not current");
        browser.awaitText("1 problem");
      }
      var _ = browser.run("mend()");

      browser.awaitText("1 lease");
      assertThat(browser.text()).doesNotContain("ending", "Not current", "does not respond");
      assertThat(browser.run("return document.activeElement.closest('tr').innerText").getAsString())
          .contains("staying");
    }
  }

  @Test
  void errorOfAnOutageEndsWithIt() throws Exception {
    store.put("outage/key", "read afterwards");
    browser.open(server.console("leases"));
    browser.awaitText("Healthy");
    var _ = browser.run(CUT + "location.hash = 'keys/outage%2Fkey'");
    browser.awaitText("The member does not respond.");
    browser.awaitText("1 problem");

    var _ = browser.run("mend()");

    browser.awaitText("read afterwards");
    assertThat(browser.text()).doesNotContain("does not respond");
  }

  @Test
  @Tag("soak")
  void changedKeyIsMarkedAndEditedFromItsCurrentValue() throws Exception {
    store.put("moving", "old");
    browser.open(server.console("keys/moving"));
    browser.awaitIn("pre", "old");

    store.put("moving", "new");

    browser.awaitText("has been changed since you opened it");
    browser.click("button", "Edit");
    browser.awaitIn("dialog:modal", "Edit");
    assertThat(browser.valueOf("dialog textarea")).isEqualTo("new");
    browser.click("button", "Cancel");
  }

  /** A browser shares its connections among tabs, so one tab can use them up too. */
  @Test
  void watchesLeaveConnectionsForOtherRequests() throws Exception {
    browser.open(server.console("transaction"));

    String revision =
        """
        const {stream, write} = await import('/console/api.js');
        for (let watch = 0; watch < 7; watch++) {
          await stream('watch', [{create_request: {key: 'YQ=='}}], new AbortController().signal).next();
        }
        return (await write('kv/put', {key: 'YQ=='})).header.revision;
        """;

    assertThat(browser.runWaiting(revision).getAsString()).containsOnlyDigits();
  }

  @Test
  @Tag("soak")
  void watchingTabsLeaveConnectionsForAnother() throws Exception {
    for (int tab = 0; tab < 6; tab++) {
      browser.openTab(server.console("changes/tabs"));
      browser.awaitText("Waiting for changes");
    }

    browser.openTab(server.console("keys"));
    browser.click("button", "New key");
    browser.type("key", "tabs" + Browser.ENTER);

    browser.awaitText("Saved tabs.");
    for (int tab = 0; tab < 7; tab++) {
      browser.closeTab();
    }
  }

  @Test
  @Tag("soak")
  void folderIsDeletedWithTheKeysThatItsDialogHasCounted() throws Exception {
    store.put("growing/1", "x");
    browser.open(server.console("keys/growing%2F"));
    browser.click("button", "Delete folder");
    browser.type("folder", "growing/");

    faults.set(_ -> store.put("growing/2", "between the last count and the deletion"));
    browser.click("dialog//button", "Delete");
    browser.awaitText("the facts have changed");
    assertThat(browser.text()).contains("growing/: 2 keys");
    faults.clear();
    store.put("growing/3", "x");
    browser.click("button", "Delete anyway");
    browser.awaitText("whatever is there at that moment");
    assertThat(browser.text()).contains("growing/: 3 keys");
    assertThat(store.count(Keys.prefix("growing/"))).isEqualTo(3);

    store.put("growing/4", "x");
    browser.click("button", "Delete anyway");
    browser.awaitText("Deleted 4 keys.");
  }

  @Test
  void grantAsksBeforeItTakesAPermissionAway() throws Exception {
    server.addUser("narrowed");
    grant(server, "narrowed", "READWRITE", "app/");
    browser.open(server.console("access"));

    browser.click("button", "Grant permission");
    browser.click("option", "read");
    browser.clickAt("//input[@name='prefix']");
    browser.type("key", "app/" + Browser.ENTER);

    browser.awaitText("can no longer write");
    browser.click("button", "Grant anyway");
    browser.awaitText("read the prefix app/");
  }

  @Test
  @Tag("soak")
  void transactionAsksBeforeItRemovesALeaseAndNamesItsBranch() throws Exception {
    try (Lease lease = store.lease(TTL)) {
      store.put("leased", "old", lease);
      browser.open(server.console("transaction"));
      browser.typeAt("//input", "leased");
      browser.click("option", "store the value");

      browser.click("button", "Run");
      browser.awaitText("removes the lease of leased");
      browser.click("button", "Cancel");
      assertThat(store.get("leased").orElseThrow().value()).isEqualTo("old");
      browser.click("option", "store, and keep the lease");
      browser.click("button", "Run");

      browser.awaitText("The branch \"Then\" has run.");
      assertThat(store.get("leased").orElseThrow().value()).isEmpty();
      assertThat(store.get("leased").orElseThrow().lease()).isEqualTo(lease.id());
    }
  }

  @Test
  @Tag("soak")
  void reversalIsTakenBackAndEachRunKeepsItsResult() throws Exception {
    store.put("twice/a", "kept");
    long deletion = store.put("twice/b", "x") + 1;
    store.delete(Keys.prefix("twice/"));
    String preview = server.console("undo/twice%2F?deleted=" + deletion);
    browser.open(preview);
    write("undo", 2);
    String first = browser.run("return location.href").getAsString();
    browser.click("button", "Undo this");
    write("reversal", 2);
    assertThat(store.count(Keys.prefix("twice/"))).isZero();

    browser.open(first);
    browser.awaitText("Deleted keys restored: 2");
    browser.open(preview);
    write("repetition", 2);

    assertThat(store.get("twice/a").orElseThrow().value()).isEqualTo("kept");
    store.put("twice/b", "of another client");
    browser.click("button", "Undo this");
    write("reversal", 1);
    assertThat(store.list(Keys.prefix("twice/"))).hasSize(1);
  }

  @Test
  @Tag("soak")
  void undoAcceptsWhatItPrintsAndKeepsEveryDigit(@TempDir Path directory) throws Exception {
    String[] options = {
      "--backend=sqlite", "--force-new-cluster", "--raise-revision-by=100000000000000"
    };
    try (HttpServer before = HttpServer.start(directory, options[0])) {
      before.putLocally("a", "x");
      before.putLocally("b", "x");
    }
    try (HttpServer raised = HttpServer.start(directory, options);
        CairnClient client = CairnClient.of(raised.store())) {
      long first = client.put("c", "x") + 1;
      client.delete("a");
      client.delete("b");
      assertThat(Long.toString(first)).hasSize(15);
      browser.open(raised.console("undo"));

      browser.type("deleted", "%d to %d%s".formatted(first, first + 1, Browser.ENTER));
      browser.awaitText("Deleted keys to restore: 2");
      assertThat(browser.text()).doesNotContain("may lack the beginning");
      browser.type("until", Long.toString(first));
      String cut =
          "return [...view.querySelectorAll('input')].some((f) => f.scrollWidth > f.clientWidth)";
      assertThat(browser.run(cut).getAsBoolean()).isFalse();
    }

    String roundTrips =
        """
        const {parseTime, timeOf, parseDuration, duration, parseRevision, number} = await import('/console/format.js');
        const {inspect} = await import('/console/api.js');
        window.fetch = async () => new Response('{"key":"9007199254740993 ","revision":9007199254740993}');
        return [
          [{}, {withTenths: true}].every((form) => Math.abs(Date.now() - 86400000 - parseTime(timeOf(86400000, form))) < 60000),
          parseDuration(duration(86400 * 1000 + 3600)),
          parseRevision(number(9007199254740993n)),
          (await inspect('History', {})).revision,
        ].join(' ');
        """;
    assertThat(browser.runWaiting(roundTrips).getAsString())
        .isEqualTo("true 86403600 9007199254740993 9007199254740993");
  }

  @Test
  @Tag("soak")
  void userManagesItsOwnLeasesAndWritesWhereItMayNotRead(@TempDir Path directory) throws Exception {
    String user = "u".repeat(80) + " ";
    try (HttpServer closed = HttpServer.start(directory, "--bcrypt-cost=4");
        CairnClient client = CairnClient.of(closed.store())) {
      for (String key : List.of("own/listed", "own/opened", "foreign")) {
        var _ = closed.put("/kv/" + key + "?ttl=10m", "x");
      }
      closed.addUser("root");
      closed.addUser(user);
      grant(closed, user, "READWRITE", "own/");
      grant(closed, user, "WRITE", "inbox/");
      closed.administer(new AuthRequest.Enable());
      browser.open(closed.console("leases"));
      browser.logIn(user.replace(" ", "\\x20"));

      browser.awaitText("2 leases whose keys you may read");
      assertThat(browser.text()).contains("uuu\\x20").doesNotContain("foreign");
      browser.emulateScreen(360, 740);
      int width = browser.run("return document.scrollingElement.scrollWidth").getAsInt();
      browser.emulateScreen(1280, 900);
      assertThat(width).isLessThanOrEqualTo(360);
      browser.clickAt("//tr[contains(., 'own/listed')]//button");
      browser.click("dialog//button", "Revoke");
      browser.awaitText("1 lease whose");
      browser.click("a", "own/opened");
      browser.click("dd//button", "Revoke");
      browser.click("dialog//button", "Revoke");
      browser.awaitText("This key does not exist.");

      browser.click("button", "New key");
      browser.type("key", "inbox/letter" + Browser.ENTER);
      browser.awaitText("but not read it");
      browser.click("button", "Save anyway");
      browser.awaitText("Saved inbox/letter.");
      assertThat(client.get("inbox/letter")).isPresent();
    }
  }

  private void write(String kind, int keys) throws Exception {
    browser.awaitText("Preview: " + kind);
    browser.click("button", keys == 1 ? "Write 1 key" : "Write %d keys".formatted(keys));
    browser.awaitText("Finished: " + kind);
  }

  private static void grant(HttpServer member, String role, String type, String folder)
      throws Exception {
    member.post(
        "/v3/auth/role/grant",
        "{\"name\":\"%s\",\"perm\":{\"permType\":\"%s\",\"key\":\"%s\",\"range_end\":\"%s\"}}"
            .formatted(
                role,
                type,
                HttpServer.base64(folder),
                HttpServer.base64(folder.replace('/', '0'))));
  }
}
