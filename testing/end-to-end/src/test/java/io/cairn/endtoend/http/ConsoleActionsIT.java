// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.http;

import static io.cairn.endtoend.http.HttpServer.base64;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.endtoend.Concurrent;
import io.cairn.endtoend.Eventually;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Folders, leases, earlier revisions and permissions in the console. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Concurrent
final class ConsoleActionsIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private HttpServer server;
  private Browser browser;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    server = HttpServer.start(directory);
    browser = Browser.start(directory);
  }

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
  @Tag("soak")
  void foldersShowTheirKeysAndAreRanked() throws Exception {
    var _ = server.put("/kv//app/big/1", "x".repeat(1014));
    var _ = server.put("/kv//app/big/2", "x".repeat(1014));
    for (int i = 0; i < 5; i++) {
      var _ = server.put("/kv//app/hot/1", "x");
    }

    browser.open(server.console("keys"));
    browser.awaitIn(".list", "/app/3 keys2 KiB");
    browser.click("button", "/app/");

    browser.awaitIn(".list", "big/2 keys2 KiBhot/1 key11 B");
    browser.awaitIn(".ranking", "big/2 KiBhot/55 B, 80% history");
    browser.awaitIn(".ranking:last-of-type", "hot/14 old records");
  }

  @Test
  @Tag("soak")
  void folderIsDeletedOnlyAfterItsNameIsTyped() throws Exception {
    for (String key : new String[] {"old/a", "old/b/c", "old", "old0"}) {
      var _ = server.put("/kv/" + key, "x");
    }
    browser.open(server.console("keys/old%2F"));
    browser.click("button", "Delete folder");
    browser.awaitText("begins with old/: 2 keys");

    browser.type("folder", "yes");
    browser.press(Browser.ENTER);
    browser.awaitText("Not done: type old/ to confirm.");
    assertThat(server.get("/kv/old/a").statusCode()).isEqualTo(200);
    browser.type("folder", "old/");
    browser.press(Browser.ENTER);

    browser.awaitText("Deleted 2 keys.");
    assertThat(server.get("/kv?prefix=old").body())
        .contains("\"old\"", "\"old0\"")
        .doesNotContain("old/");
  }

  @Test
  @Tag("soak")
  void valuesAndFoldersAreDownloadedWhole(@TempDir Path downloads) throws Exception {
    String value = "A line of a long value.\n".repeat(20_000);
    var _ = server.put("/kv/files/long.txt", value);
    var _ = server.put("/kv/files/short", "short");
    browser.downloadTo(downloads);

    browser.open(server.console("keys/files%2F"));
    browser.click("button", "Download");
    assertThat(downloaded(downloads.resolve("files.json")))
        .contains(base64("files/long.txt"), base64(value), base64("files/short"));

    browser.click("button", "long.txt");
    browser.awaitText("These are the first");
    browser.click("button", "Download");
    assertThat(downloaded(downloads.resolve("long.txt"))).isEqualTo(value);
  }

  @Test
  void deletedFolderIsPreviewedAndReturnsWithoutOverwriting() throws Exception {
    for (String key : new String[] {"lost/a", "lost/b", "lost/<i>c", "lost/d"}) {
      server.putLocally(key, "old");
    }
    var _ =
        server.post(
            "/v3/kv/deleterange",
            "{\"key\":\"%s\",\"range_end\":\"%s\"}".formatted(base64("lost/"), base64("lost0")));
    browser.open(server.console("keys/lost%2F"));

    browser.click("button", "Undo changes");
    browser.click("button", "Restore these");
    browser.awaitText("Deleted keys to restore: 4");
    server.putLocally("lost/d", "later");
    var _ = server.send(server.request("/kv/lost/d").DELETE());
    server.putLocally("lost/b", "later");
    browser.click("button", "Write 4 keys");

    browser.awaitText("Deleted keys restored: 2");
    assertThat(browser.text()).contains("lost/<i>c", "changed since: 2");
    assertThat(server.get("/kv/lost/a").body()).isEqualTo("old");
    browser.click("button", "Undo this");
    browser.click("button", "Write 2 keys");
    browser.awaitText("New keys removed: 2");
    assertThat(server.get("/kv/lost/a").statusCode()).isEqualTo(404);
    assertThat(server.get("/kv/lost/b").body()).isEqualTo("later");

    browser.open(server.console("keys/lost%2Fb"));
    browser.click("button", "History");
    browser.awaitText("deleted at revision");
  }

  @Test
  void busiestKeyComesFirstOnTheLoadPage() throws Exception {
    for (int i = 0; i < 20; i++) {
      var _ = server.put("/kv/busy/key", "x".repeat(500_000));
    }

    browser.open(server.console("load"));

    browser.awaitIn(".load .scroll:last-of-type tbody tr", "busy/key");
  }

  @Test
  @Tag("soak")
  void valueIsCopied() throws Exception {
    var _ = server.put("/kv/copied", "to the clipboard");
    browser.open(server.console("keys/copied"));
    browser.click("button", "Copy value");
    browser.awaitText("Copied the value.");

    browser.type("wanted", Browser.CONTROL + "v");

    assertThat(browser.run("return document.activeElement.value").getAsString())
        .isEqualTo("to the clipboard");
  }

  @Test
  @Tag("soak")
  void earlierRevisionAndDeletedKeyAreRestored() throws Exception {
    var _ = server.put("/kv/restored", "good");
    var _ = server.put("/kv/restored", "bad");
    browser.open(server.console("keys/restored"));

    browser.click("button", "History");
    browser.click("button", "Restore");
    browser.click("dialog//button", "Restore");
    browser.awaitText("version 3");
    assertThat(server.get("/kv/restored").body()).isEqualTo("good");

    browser.click("button", "Delete");
    browser.click("dialog//button", "Delete");
    browser.click("button", "Restore");
    browser.click("dialog//button", "Restore");
    browser.awaitText("version 1");
    assertThat(server.get("/kv/restored").body()).isEqualTo("good");
  }

  @Test
  @Tag("soak")
  void brokenJsonIsSavedOnlyIfTheUserInsists() throws Exception {
    var _ = server.put("/kv/settings", "{\"port\":80}");
    browser.open(server.console("keys/settings"));
    browser.click("button", "Edit");
    browser.type("value", "{\"port\":443");

    browser.click("button", "Save");
    browser.awaitText("the value is not valid JSON");
    assertThat(server.get("/kv/settings").body()).isEqualTo("{\"port\":80}");

    browser.click("button", "Save anyway");
    browser.awaitText("Saved settings.");
    assertThat(server.get("/kv/settings").body()).isEqualTo("{\"port\":443");
  }

  @Test
  @Tag("soak")
  void keyWithATtlKeepsItsLeaseWhenEditedAndIsListedWithIt() throws Exception {
    var _ = server.put("/kv/brief?ttl=30m", "x");
    browser.open(server.console("keys"));
    browser.click("button", "New key");
    browser.type("key", "session");
    browser.type("ttl", "soon");
    browser.click("button", "Save");
    browser.awaitText("the TTL must be a duration");
    browser.type("ttl", "4h 20m");
    browser.click("button", "Save");
    browser.awaitText("in 4 h 19 min unless renewed");

    browser.click("button", "Edit");
    browser.type("value", "edited");
    browser.click("button", "Save");
    browser.awaitText("version 2");
    assertThat(server.get("/kv?prefix=session").body()).contains("\"lease\"");

    browser.click("a", "Leases");
    browser.awaitIn("tbody tr", "30 minbrief");
    browser.click("option", "Expiry, latest first");
    browser.awaitIn("tbody tr", "4 h 20 minsession");
    browser.click("a", "session");
    browser.awaitText("edited");
  }

  @Test
  @Tag("soak")
  void everyPageFitsATelephone() throws Exception {
    var _ = server.put("/kv/phone/" + "long-name".repeat(20), "the chosen value");
    browser.emulateScreen(360, 740);
    try {
      for (String page :
          new String[] {
            "cluster", "keys/phone%2F", "load", "undo", "changes", "leases", "access", "transaction"
          }) {
        browser.open("about:blank");
        browser.open(server.console(page));
        browser.awaitText("Healthy");
        assertThat(browser.run("return document.scrollingElement.scrollWidth").getAsInt())
            .as(page)
            .isLessThanOrEqualTo(360);
        assertThat(browser.run("return pages.scrollWidth - pages.clientWidth").getAsInt()).isZero();
      }

      browser.open(server.console("keys/phone%2F"));
      browser.click("button", "long-name".repeat(20));
      browser.awaitText("the chosen value");
      assertThat(
              browser
                  .run("return document.querySelector('pre').getBoundingClientRect().top")
                  .getAsInt())
          .isBetween(0, 700);
    } finally {
      browser.emulateScreen(1280, 900);
    }
  }

  @Test
  @Tag("soak")
  void userSeesAndCountsOnlyWhatItsRolesPermit(@TempDir Path directory) throws Exception {
    try (HttpServer closed = HttpServer.start(directory, "--bcrypt-cost=4")) {
      for (String key :
          new String[] {"shop/orders/1", "shop/orders/2", "shop/cards/1", "shop/name", "secret"}) {
        var _ = closed.put("/kv/" + key, "x");
      }
      closed.addUser("root");
      closed.addUser("shop");
      closed.permitReading("shop", "shop/orders/", "shop/orders0");
      closed.permitReading("shop", "shop/orders/1", "");
      closed.permitReading("shop", "shop/name", "");
      closed.post("/v3/auth/enable", "{}");

      browser.open(closed.console("access"));
      logIn("root", "wrong");
      browser.awaitText("the password is wrong");
      logIn("root", HttpServer.PASSWORD);
      browser.awaitText("read and write all keys");
      browser.click("button", "Log out root");
      Eventually.holds(
          "the page is reloaded",
          TIMEOUT,
          () ->
              browser
                  .run("return performance.getEntriesByType('navigation')[0].type")
                  .getAsString()
                  .equals("reload"));

      logIn("shop", HttpServer.PASSWORD);
      browser.awaitText("Log out shop");
      browser.click("a", "Access");
      browser.awaitText("Only users with the role root");
      browser.click("a", "Cluster");
      browser.awaitIn(".tiles", "Keys that you may read3revision");
      browser.click("a", "Keys");
      browser.awaitIn(".list", "shop/3 keys");
      browser.awaitText("3 keys that you may read");
      assertThat(browser.text()).doesNotContain("secret");
      browser.type("wanted", "1");
      browser.press(Browser.ENTER);
      browser.awaitIn(".list", "shop/orders/1");
      assertThat(browser.text()).doesNotContain("cards");

      browser.click("a", "Changes");
      browser.awaitText("Waiting for changes of the keys that shop may read");
      for (String key : new String[] {"shop/cards/2", "shop/orders/3", "shop/name"}) {
        closed.putLocally(key, "changed");
      }
      browser.awaitText("2 changes");
      assertThat(browser.text()).contains("shop/orders/3", "shop/name").doesNotContain("cards");

      browser.open(closed.console("keys/shop%2Forders%2F1"));
      browser.click("button", "Edit");
      browser.type("value", "unsaved");
      var _ =
          browser.run(
              "sessionStorage.setItem('cairn-token', 'ended.1');"
                  + "document.querySelector('dialog .main').click()");
      browser.logIn("shop");
      browser.awaitText("Not saved: Your session had ended.");
      browser.click("button", "Save");
      browser.awaitText("Not saved: You do not have permission for this request.");
      browser.click("button", "Cancel");
      browser.click("button", "Discard");
    }
  }

  private void logIn(String user, String password) throws Exception {
    browser.type("name", user);
    browser.type("password", password);
    browser.press(Browser.ENTER);
  }

  /** The browser gives a file its final name only when the download is complete. */
  private static String downloaded(Path file) throws Exception {
    Eventually.holds(
        "the download of " + file, TIMEOUT, () -> Files.exists(file) && Files.size(file) > 0);
    return Files.readString(file);
  }
}
