// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.client.CairnClient;
import io.cairn.client.Keys;
import io.cairn.client.Lease;
import io.cairn.client.Op;
import io.cairn.distribution.standard.StandardDistribution;
import io.cairn.endtoend.Concurrent;
import io.cairn.endtoend.Eventually;
import io.cairn.environment.FreePorts;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.Refusal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The console says what has happened, and drops nothing in silence. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Concurrent
final class ConsoleTruthIT {
  private final WriteFaults faults = new WriteFaults();
  private HttpServer server;
  private CairnClient store;
  private Browser browser;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    server = HttpServer.start(new StandardDistribution().with(faults), directory);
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
  void pageEndsWithItsLoginAndContinuesForTheSameUser(@TempDir Path directory) throws Exception {
    String[] options = {
      "--backend=sqlite",
      "--bcrypt-cost=4",
      "--listen-client-urls=http://127.0.0.1:" + FreePorts.next()
    };
    try (HttpServer closed = HttpServer.start(directory, options)) {
      closed.putLocally("secret", "classified");
      closed.addUser("root");
      closed.addUser("shop");
      closed.post("/v3/auth/enable", "{}");
      browser.open(closed.console("changes/live"));
      browser.logIn("root");
      browser.awaitText("Waiting for changes");
      closed.putLocally("live/1", "before the restart");
      browser.awaitText("before the restart");
    }
    try (HttpServer closed = HttpServer.start(directory, options)) {
      closed.putLocally("live/2", "after the restart");
      browser.awaitText("This cluster requires authentication");
      assertThat(browser.source()).doesNotContain("before the restart");
      browser.logIn("root");
      browser.awaitText("after the restart");
      assertThat(browser.text()).contains("before the restart");

      browser.click("a", "Transaction");
      operation("Then", "secret", "read", "");
      browser.click("button", "Run");
      browser.awaitText("classified");
      endSession();
      browser.logIn("shop");
      browser.awaitText("Log out shop");
      browser.click("a", "Transaction");
      browser.awaitText("Otherwise");
      assertThat(browser.source()).doesNotContain("classified");
      assertThat(browser.valueOf("form input")).isEmpty();

      browser.open(closed.console("keys/closed%2F"));
      browser.awaitText("The folder has no keys that shop may read.");
      browser.open(closed.console("undo/"));
      browser.awaitText("An undo needs permission to read all keys");

      browser.click("button", "Log out shop");
      browser.awaitText("This cluster requires authentication");
      closed.administer(new AuthRequest.Disable());
      browser.awaitText("The cluster is healthy");
    }
  }

  @Test
  @Tag("soak")
  void doubleClickRunsATransactionOnce() throws Exception {
    var runs = new AtomicInteger();
    faults.set(_ -> runs.incrementAndGet());
    browser.open(server.console("transaction"));
    operation("Then", "once", "store the value", "x");

    browser.doubleClick("Run", "Result at revision");
    operation("Then", "twice", "store the value", "x");
    browser.click("button", "Run");

    browser.awaitText("store twice");
    assertThat(runs).hasValue(2);
  }

  @Test
  @Tag("soak")
  void transactionWithALongResultSaysThatItRan() throws Exception {
    store.put("large", "x".repeat(900_000));
    browser.open(server.console("transaction"));
    operation("Then", "beside", "store the value", "x");
    browser.clickAt("//section[h2='Then']/button");
    operation("Then", "large", "read", "");
    browser.clickAt("//section[h2='If all of these hold']/button");
    operation("If all of these hold", "absent", "was last changed at revision", "0 ");

    browser.click("button", "Run");

    browser.awaitText("Done. The conditions held.");
    assertThat(browser.text()).contains("stored", "Show more");
  }

  @Test
  @Tag("soak")
  void saveWithoutAResultHasAnUnknownOutcomeAndBlamesNobody() throws Exception {
    faults.set(request -> {
      faults.clear();
      WriteFaults.applyUnseen(request, store);
      throw Refusal.UNAVAILABLE.because("lost");
    });
    newKey("unknown", "");

    browser.awaitText("The outcome is unknown");
    assertThat(browser.text()).doesNotContain("Not saved");
    browser.click("button", "Save");

    browser.awaitText("unknown has this value already.");
  }

  @Test
  @Tag("soak")
  void refusedKeyLeavesNoLease() throws Exception {
    String leases = server.post("/v3/lease/leases", "{}").body();
    faults.set(_ -> {
      throw Refusal.INVALID_ARGUMENT.because("not this one");
    });
    newKey("refused", "1 30");
    browser.awaitText("the TTL must be a duration");

    browser.type("ttl", "1h 30");
    browser.click("button", "Save");

    browser.awaitText("not this one");
    assertThat(browser.text()).contains("Not saved");
    assertThat(server.post("/v3/lease/leases", "{}").body()).isEqualTo(leases);
  }

  @Test
  @Tag("soak")
  void runningActionCannotBeCancelled() throws Exception {
    store.put("slow", "x");
    var release = new CompletableFuture<Void>();
    faults.set(_ -> release.join());
    browser.open(server.console("keys/slow"));
    browser.click("button", "Delete");
    browser.click("dialog//button", "Delete");

    try {
      browser.click("button", "Cancel");
      browser.press(Browser.ESCAPE, Browser.ESCAPE);
      assertThat(browser.text()).contains("cannot be cancelled");
    } finally {
      release.complete(null);
    }

    browser.awaitText("Deleted slow.");
  }

  @Test
  @Tag("soak")
  void confirmationCountsTheKeysThatALeaseHasAtThatMoment() throws Exception {
    try (Lease lease = store.lease(Duration.ofMinutes(10))) {
      String id = Long.toHexString(lease.id());
      browser.open(server.console("leases"));
      browser.awaitText(id);
      store.put("leased/1", "x", lease);
      store.put("leased/2", "x", lease);

      browser.clickAt("//tr[contains(., '" + id + "')]//button");
      browser.awaitText("This deletes 2 keys: leased/1, leased/2");
      store.put("leased/3", "x", lease);
      browser.click("dialog//button", "Revoke");
      browser.awaitText("This deletes 3 keys");
      assertThat(store.count(Keys.prefix("leased/"))).isEqualTo(3);

      browser.click("button", "Revoke anyway");
      browser.awaitText("Revoked lease " + id);
    }
  }

  @Test
  void revocationAsksAgainIfAKeyHasBeenExchanged() throws Exception {
    try (Lease lease = store.lease(Duration.ofMinutes(10))) {
      String id = Long.toHexString(lease.id());
      for (int i = 1; i <= 6; i++) {
        store.put("swapped/" + i, "x", lease);
      }
      browser.open(server.console("leases"));
      browser.awaitText(id);

      browser.clickAt("//tr[contains(., '" + id + "')]//button");
      browser.awaitText("This deletes 6 keys");
      store.put("swapped/6", "x");
      store.put("swapped/7", "x", lease);
      browser.click("dialog//button", "Revoke");

      browser.awaitText("Revoke anyway");
      assertThat(store.get("swapped/7")).isPresent();
    }
  }

  @Test
  @Tag("soak")
  void noRoleIsPreselectedAndRootIsOfferedOnANewStore() throws Exception {
    server.post("/v3/auth/user/add", "{\"name\":\"ann\",\"options\":{\"no_password\":true}}");
    browser.open(server.console("access"));

    browser.click("button", "Grant role");
    browser.awaitText("Grant a role to ann");
    assertThat(browser.valueOf("dialog select")).isEmpty();
    browser.click("option", "root");
    browser.click("button", "Grant");

    browser.awaitText("root ×");
  }

  @Test
  @Tag("soak")
  void keyReturnsWithoutItsEndedLeaseAndTheEditorRemovesATtl() throws Exception {
    try (Lease lease = store.lease(Duration.ofMinutes(10))) {
      store.put("ended", "x", lease);
    }
    browser.open(server.console("keys/ended"));
    browser.click("button", "Restore");
    browser.awaitText("has ended, so the key will not expire");
    browser.click("dialog//button", "Restore");
    browser.awaitText("Restored the value");
    assertThat(store.get("ended").orElseThrow().lease()).isZero();

    try (Lease lease = store.lease(Duration.ofMinutes(10))) {
      store.put("ended", "x", lease);
      browser.reload();
      browser.click("button", "Edit");
      browser.type("ttl", "none");
      browser.type("value", "a longer value");
      browser.click("button", "Save");
      browser.awaitText("Saved ended.");
    }

    assertThat(store.get("ended")).isPresent();
    browser.awaitIn(".list", "ended14 B");
  }

  @Test
  @Tag("soak")
  void rowsThatAreLeftOutAreCounted() throws Exception {
    fill("rows/", 2100);
    browser.open(server.console("keys/rows%2F"));
    for (int page = 1; page <= 10; page++) {
      browser.click("button", "More");
    }
    browser.awaitText("The list begins at entry 101.");

    browser.click("button", "Watch");
    browser.awaitText("Waiting for changes");
    store.delete(Keys.prefix("rows/"));

    browser.awaitText("2,100 changes, of which the newest 500 are shown");
  }

  @Test
  @Tag("soak")
  void watchGoesOnAfterACompactionAndNamesTheGap() throws Exception {
    long from = store.put("elsewhere", "1");
    store.put("elsewhere", "2");
    store.compact(store.put("elsewhere", "3"));

    browser.open(server.console("changes/quiet?from=" + from));
    browser.awaitText("The revisions %d to %d have been compacted".formatted(from, from + 1));
    store.put("quiet/key", "still watched");

    browser.awaitText("still watched");
  }

  @Test
  @Tag("soak")
  void undoGoesOnWithoutItsPage() throws Exception {
    fill("undone/", 1300);
    store.delete(Keys.prefix("undone/"));
    var writes = new AtomicInteger();
    var release = new CompletableFuture<Void>();
    faults.set(_ -> {
      if (writes.incrementAndGet() == 35) {
        release.join();
      }
    });
    browser.open(server.console("undo/undone%2F"));
    browser.click("button", "Restore these");

    try {
      browser.click("button", "Write 1,300 keys");
      browser.awaitText("so far");
      browser.click("a", "Leases");
      browser.awaitText("The undo goes on.");
    } finally {
      release.complete(null);
    }
    browser.open("about:blank");
    browser.open(server.console("undo"));
    browser.clickAt("//tr[contains(., 'undone/')]//a[starts-with(., 'undo of')]");
    browser.reload();

    browser.awaitText("Deleted keys restored: 1,300");
    assertThat(store.count(Keys.prefix("undone/"))).isEqualTo(1300);
  }

  @Test
  @Tag("soak")
  void reloadShowsTheSameKeyTabSearchAndOrder() throws Exception {
    store.put("same/", "of the key that looks like a folder");
    store.put("same/deep/needle", "x");
    browser.open(server.console("keys/same%2F"));
    browser.click("button", "same/");
    browser.awaitText("looks like a folder");
    browser.reload();
    browser.awaitText("looks like a folder");

    browser.type("wanted", "needle" + Browser.ENTER);
    browser.click("button", "same/deep/needle");
    browser.click("button", "History");
    browser.reload();
    browser.awaitText("This was the first version.");
    browser.awaitIn(".list", "same/deep/needle");
    browser.awaitIn(".path a:last-child", "same/");

    browser.click("a", "Load");
    browser.click("option", "Time");
    browser.reload();
    browser.awaitText("Sort by");
    assertThat(browser.valueOf("[name=order]")).isEqualTo("Time");
  }

  @Test
  @Tag("soak")
  void skipLinkMovesOnlyTheFocus() throws Exception {
    browser.open(server.console("keys/"));
    browser.awaitText("New key");

    var _ = browser.run("document.querySelector('.skip').focus()");
    browser.press(Browser.ENTER);

    assertThat(browser.run("return location.hash").getAsString()).isEqualTo("#keys/");
    assertThat(browser.run("return view.contains(document.activeElement)").getAsBoolean()).isTrue();
  }

  @Test
  @Tag("soak")
  void dialogLeavesWithItsLoginAndReturnsOnlyToTheSameUser(@TempDir Path directory)
      throws Exception {
    try (HttpServer closed = startWithUsers(directory)) {
      browser.open(closed.console("keys/secret"));
      browser.logIn("root");
      browser.click("button", "Edit");
      browser.type("value", "draft");

      endSession();
      assertThat(browser.source()).doesNotContain("<dialog", "secret");
      browser.logIn("root");
      browser.awaitIn("dialog:modal", "Edit");
      assertThat(browser.valueOf("dialog textarea")).isEqualTo("draft");

      endSession();
      browser.logIn("shop");
      browser.awaitText("The cluster is healthy");
      assertThat(browser.source()).doesNotContain("<dialog", "secret");
    }
  }

  @Test
  @Tag("soak")
  void outcomeThatArrivesAfterTheLoginWaitsForItsUser(@TempDir Path directory) throws Exception {
    var arrived = new CompletableFuture<Void>();
    var release = new CompletableFuture<Void>();
    try (HttpServer closed = startWithUsers(directory)) {
      browser.open(closed.console("keys/secret"));
      browser.logIn("root");
      faults.set(_ -> {
        arrived.complete(null);
        release.join();
      });
      browser.click("button", "Delete");
      browser.click("dialog//button", "Delete");

      try {
        arrived.get(1, TimeUnit.MINUTES);
        endSession();
      } finally {
        release.complete(null);
      }
      String hasOutcome =
          "return (await import('/console/page.js')).owned.textContent.includes('Deleted')";
      Eventually.holds(
          "the outcome",
          Duration.ofMinutes(1),
          () -> browser.runWaiting(hasOutcome).getAsBoolean());

      assertThat(browser.source()).doesNotContain("secret");
      browser.logIn("root");
      browser.awaitText("Deleted secret.");
    }
  }

  @Test
  @Tag("soak")
  void logOutLeavesNoAddressAndNoValidToken(@TempDir Path directory) throws Exception {
    try (HttpServer closed = startWithUsers(directory)) {
      browser.open(closed.console("keys/secret"));
      browser.logIn("root");
      browser.awaitText("classified");
      String token = browser.run("return sessionStorage.getItem('cairn-token')").getAsString();
      var copy = closed.request("/kv/secret").header("Authorization", token);
      assertThat(closed.send(copy).statusCode()).isEqualTo(200);

      browser.click("button", "Log out root");

      browser.awaitText("This cluster requires authentication");
      assertThat(browser.run("return location.hash").getAsString()).isEmpty();
      assertThat(closed.send(copy).statusCode()).isEqualTo(401);
      assertThat(browser.source()).doesNotContain("has not confirmed");
    }
  }

  @Test
  @Tag("soak")
  void backDoesNotReachTheAddressesOfAnEarlierUser(@TempDir Path directory) throws Exception {
    try (HttpServer closed = startWithUsers(directory)) {
      browser.open(closed.console("keys/secret"));
      browser.logIn("root");
      browser.type("wanted", "classified" + Browser.ENTER);
      browser.click("a", "Leases");
      browser.click("button", "Log out root");
      browser.logIn("shop");
      browser.awaitText("Log out shop");

      assertThat(List.of(goBack(), goBack())).containsOnly("");
      assertThat(browser.source()).doesNotContain("classified", "secret");
    }
  }

  @Test
  void userWithTheSameNameButWithoutARoleInheritsNothing(@TempDir Path directory) throws Exception {
    try (HttpServer closed = startWithUsers(directory)) {
      closed.administer(new AuthRequest.UserGrantRole("shop", "root"));
      browser.open(closed.console("keys/secret"));
      browser.logIn("shop");
      browser.click("button", "Edit");
      browser.type("value", "draft");
      endSession();

      closed.administer(new AuthRequest.UserRevokeRole("shop", "root"));
      browser.logIn("shop");

      browser.awaitText("Log out shop");
      assertThat(browser.source()).doesNotContain("<dialog", "secret");
    }
  }

  @Test
  @Tag("soak")
  void editorWithoutTypedTextEndsWhenALoginIsNeeded(@TempDir Path directory) throws Exception {
    try (HttpServer closed = startWithUsers(directory)) {
      closed.administer(new AuthRequest.Disable());
      browser.open(closed.console("keys/secret"));
      browser.click("button", "Edit");
      browser.awaitIn("dialog:modal", "Edit");

      closed.administer(new AuthRequest.Enable());
      browser.logIn("shop");

      browser.awaitText("Log out shop");
      assertThat(browser.source()).doesNotContain("<dialog", "classified");
    }
  }

  @Test
  @Tag("soak")
  void linkThatIsOpenedAfterASessionLeadsAnotherUserToItsPage(@TempDir Path directory)
      throws Exception {
    try (HttpServer closed = startWithUsers(directory)) {
      browser.open(closed.console("cluster"));
      browser.logIn("root");
      browser.awaitText("Log out root");
      endSession();
      browser.open("about:blank");

      browser.open(closed.console("keys/linked%2F"));
      browser.logIn("shop");

      browser.awaitIn(".path", "linked/");
    }
  }

  @Test
  @Tag("soak")
  void unknownOutcomeReturnsWithItsUser(@TempDir Path directory) throws Exception {
    try (HttpServer closed = startWithUsers(directory)) {
      browser.open(closed.console("transaction"));
      browser.logIn("root");
      operation("Then", "secret", "delete", "");
      refuse(Refusal.UNAVAILABLE);
      browser.click("button", "Run");
      browser.awaitText("The outcome is unknown");
      faults.clear();

      endSession();
      browser.logIn("root");

      assertStillUnknownAfter("Run");
    }
  }

  @Test
  @Tag("soak")
  void changeOfOnesOwnPasswordHasAnOutcome(@TempDir Path directory) throws Exception {
    try (HttpServer closed = startWithUsers(directory)) {
      browser.open(closed.console("access"));
      browser.logIn("root");
      browser.click("button", "New password");
      browser.type("password", HttpServer.PASSWORD + Browser.ENTER);

      browser.awaitText("This cluster requires authentication");
      browser.logIn("root");

      browser.awaitText("Changed the password of root.");
    }
  }

  @Test
  @Tag("soak")
  void logOutAsksBeforeItDiscardsATransaction(@TempDir Path directory) throws Exception {
    try (HttpServer closed = startWithUsers(directory)) {
      browser.open(closed.console("transaction"));
      browser.logIn("root");
      operation("Then", "typed", "read", "");

      browser.click("button", "Log out root");
      browser.awaitText("will be discarded");
      browser.click("dialog//button", "Log out");

      browser.awaitText("This cluster requires authentication");
    }
  }

  @Test
  @Tag("soak")
  void restoredVersionHasItsOwnLeaseOrNone() throws Exception {
    try (Lease lease = store.lease(Duration.ofMinutes(10))) {
      store.put("own", "lasting");
      store.put("own", "leased", lease);
      browser.open(server.console("keys/own?view=History"));

      browser.click("button", "Restore");
      browser.awaitText("will lose its lease");
      browser.click("dialog//button", "Restore");
      browser.awaitText("version 3");
      assertThat(store.get("own").orElseThrow().lease()).isZero();

      browser.click("button", "History");
      browser.click("button", "Restore");
      browser.awaitText("will expire with lease " + Long.toHexString(lease.id()));
      browser.click("dialog//button", "Restore");
      browser.awaitText("version 4");
      assertThat(store.get("own").orElseThrow().lease()).isEqualTo(lease.id());
    }
  }

  @Test
  @Tag("soak")
  void backReturnsThroughSeparatorSearchKeyAndFolder() throws Exception {
    store.put("steps/config", "of the last step");
    browser.open(server.console("keys"));
    browser.click("button", "steps/");
    browser.click("button", "config");
    browser.awaitText("of the last step");
    browser.type("wanted", "conf" + Browser.ENTER);
    browser.click("option", ":");

    for (String address : List.of("steps%2Fconfig?search=conf", "steps%2Fconfig", "steps%2F", "")) {
      assertThat(goBack()).isEqualTo("#keys/" + address);
    }
  }

  @Test
  @Tag("soak")
  void pageThatIsBeingLeftDoesNotChangeTheNextAddress() throws Exception {
    browser.open(server.console("keys/"));
    browser.awaitText("New key");

    String late =
        """
        const {remember} = await import('/console/address.js');
        location.hash = '#leases';
        remember(new AbortController().signal, {}, {subject: 'late'});
        return location.hash\
        """;

    assertThat(browser.runWaiting(late).getAsString()).isEqualTo("#leases");
  }

  @Test
  @Tag("soak")
  void pausedWatchCountsWhatItHoldsBack() throws Exception {
    browser.open(server.console("changes/paused"));
    browser.awaitText("Waiting for changes");
    browser.click("button", "Pause");

    store.put("paused", "held back");

    browser.awaitText("Paused, with 1 new change");
    assertThat(browser.text()).doesNotContain("held back");
    browser.click("button", "Resume");
    browser.awaitText("held back");
  }

  @Test
  @Tag("soak")
  void refusalDoesNotSettleAnEarlierUnknownOutcome() throws Exception {
    refuse(Refusal.UNAVAILABLE);
    browser.open(server.console("transaction"));
    operation("Then", "unsettled", "delete", "");
    browser.click("button", "Run");
    assertStillUnknownAfter("Run");
    faults.clear();
    browser.click("button", "Run");
    browser.awaitText("Done.");

    refuse(Refusal.UNAVAILABLE);
    newKey("unsettled", "");
    assertStillUnknownAfter("Save");
    browser.click("button", "Close");
    browser.awaitText("may not have been saved");
    browser.click("button", "Discard");
  }

  @Test
  @Tag("soak")
  void undoWithoutARecordOrWithRefusalsIsIncomplete() throws Exception {
    store.put("cut/key", "x");
    long deleted = store.put("cut/key", "y") + 1;
    store.delete(Keys.prefix("cut/"));

    browser.open(server.console("undo/cut%2F?run=lost&started=true&deleted=" + deleted));
    browser.awaitText("may be incomplete");
    browser.click("a", "Preview again to write the rest.");
    refuse(Refusal.PERMISSION_DENIED);
    browser.click("button", "Write 1 key");

    browser.awaitText("Refused by the cluster: 1");
    assertThat(browser.text()).contains("Incomplete: undo");
  }

  @Test
  @Tag("soak")
  void accessSaysWhatAnActionReachesOrLacks(@TempDir Path directory) throws Exception {
    try (HttpServer open = HttpServer.start(directory, "--bcrypt-cost=4")) {
      open.addUser("app");
      browser.open(open.console("access"));

      browser.click("button", "Grant permission");
      browser.click("option", "read");
      browser.clickAt("//input[@name='prefix']");
      browser.click("button", "Grant");
      browser.awaitText("grants all keys");
      browser.click("button", "Grant anyway");
      browser.awaitText("read all keys");

      browser.clickAt("//tr[contains(., 'Grant permission')]//button[.='Delete']");
      browser.awaitText("These users lose it: app.");
      browser.click("button", "Cancel");

      browser.click("button", "Enable");
      browser.click("dialog//button", "Enable");
      browser.awaitText("There is no user root.");
    }
  }

  @Test
  @Tag("soak")
  void longKeysSqueezeNeitherDurationsNorFields() throws Exception {
    try (Lease lease = store.lease(Duration.ofMinutes(270))) {
      store.put("wide".repeat(100), "x", lease);
      browser.open(server.console("leases"));
      browser.awaitText("widewide");

      String lines = "return document.querySelector('td span[title]').getClientRects().length";
      assertThat(browser.run(lines).getAsInt()).isOne();
    }

    browser.click("a", "Transaction");
    browser.awaitText("Otherwise");
    assertThat(browser.run("return document.querySelector('input').offsetWidth").getAsInt())
        .isGreaterThan(350);
  }

  private void newKey(String key, String ttl) throws Exception {
    browser.open(server.console("keys"));
    browser.click("button", "New key");
    browser.type("key", key);
    browser.type("value", "typed");
    browser.type("ttl", ttl);
    browser.click("button", "Save");
  }

  private HttpServer startWithUsers(Path directory) throws Exception {
    HttpServer closed =
        HttpServer.start(new StandardDistribution().with(faults), directory, "--bcrypt-cost=4");
    closed.putLocally("secret", "classified");
    closed.addUser("root");
    closed.addUser("shop");
    closed.post("/v3/auth/enable", "{}");
    return closed;
  }

  private void assertStillUnknownAfter(String button) throws Exception {
    browser.awaitText("The outcome is unknown");
    refuse(Refusal.INVALID_ARGUMENT);
    browser.click("button", button);
    browser.awaitText("an earlier attempt is still unknown");
  }

  private void refuse(Refusal refusal) {
    faults.set(_ -> {
      throw refusal.because("for a test");
    });
  }

  /** Returns the address that Back reaches. */
  private String goBack() throws Exception {
    return browser
        .runWaiting(
            "history.back(); await new Promise((moved) => addEventListener('hashchange', moved));"
                + " return location.hash")
        .getAsString();
  }

  private void endSession() throws Exception {
    var _ = browser.run("sessionStorage.setItem('cairn-token', 'ended.1')");
    browser.awaitText("This cluster requires authentication");
  }

  /** Fills in the last row of a part of the transaction. */
  private void operation(String part, String key, String kind, String value) throws Exception {
    String row = "(//section[h2='%s']/div/div)[last()]".formatted(part);
    browser.typeAt(row + "/input", key);
    browser.clickAt(row + "//option[.='" + kind + "']");
    if (!value.isEmpty()) {
      browser.typeAt(row + "/textarea", value);
    }
  }

  private void fill(String prefix, int count) {
    for (int from = 0; from < count; from += 100) {
      var _ =
          store.atomically(
              IntStream.range(from, from + 100)
                  .mapToObj(i -> Op.put(prefix + i, "x"))
                  .toArray(Op[]::new));
    }
  }
}
