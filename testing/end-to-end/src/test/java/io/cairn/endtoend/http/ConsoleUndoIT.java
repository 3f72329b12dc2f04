// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.endtoend.Concurrent;
import io.cairn.endtoend.Eventually;
import io.cairn.spi.store.Refusal;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The rules of an undo, on the console's page. */
@Concurrent
@Tag("soak")
final class ConsoleUndoIT extends UndoRules {
  /** A result whose button is busy is that of the writes before. */
  private static final String HAS_ENDED =
      "return /^(Finished|Incomplete|Stopped)/.test(document.querySelector('.panel"
          + " h2')?.textContent) && !document.querySelector('.panel [aria-busy]')";

  private Browser browser;

  @BeforeAll
  void startBrowser() throws Exception {
    browser = Browser.start(directory);
  }

  @AfterAll
  void stopBrowser() throws Exception {
    browser.close();
  }

  @Test
  void textsNarrowThePreviewWhichCanShowEveryKey() throws Exception {
    IntStream.range(10, 50).forEach(i -> put("x", "key" + i));
    put("x", "other");
    long accident = delete("");
    open();
    browser.type("only", "key");
    browser.type("except", "key4");

    assertThat(submit("deleted", Long.toString(accident)))
        .contains("to restore: 30")
        .doesNotContain("key38");
    browser.click("button", "Show more (10)");

    assertThat(browser.text()).contains("key38");
  }

  @Test
  void runThatHasLostItsHistoryIsCompletedByThePrintedCommand() throws Exception {
    put("x", "key", "a.b", "a-b");
    long accident = delete("");
    open();
    browser.type("except", "a.b");
    submit("deleted", Long.toString(accident));
    faults.set(_ -> {
      throw Refusal.INTERNAL.because("interrupted");
    });
    assertThat(write()).contains("Continue");
    faults.clear();
    String backup = directory.resolve("before-compaction.db").toString();
    UndoRun.of(server, directory, "snapshot save " + backup).succeeded();
    store.compact(put("x", "other"));

    assertThat(resume()).contains("has been compacted").doesNotContain("Continu");

    String command =
        browser.run("return document.querySelector('.panel pre').innerText").getAsString();
    UndoRun.run(directory, command.replace("cairnutl ", "").replace("FILE", backup))
        .follow("To write")
        .succeeded();
    assertThat(keys()).containsOnlyKeys("key", "a-b", "other");
  }

  @Override
  String previewDeletions(String revisions, String namespace) throws Exception {
    open();
    browser.type("namespace", namespace);
    return submit("deleted", revisions);
  }

  @Override
  String previewState(long revision, boolean isExact) throws Exception {
    open();
    if (isExact) {
      browser.click("label", "Also revert changed keys");
      browser.click("label", "Also remove new keys");
    }
    return submit("point", Long.toString(revision));
  }

  @Override
  String previewRowOfPuts(long revision) throws Exception {
    open();
    var _ =
        browser.run(
            "[...document.querySelectorAll('tr')].find((row) => row.cells[1].innerText === '"
                + revision
                + "').querySelector('button').click()");
    return await("Preview:");
  }

  @Override
  String widen(boolean isEarlier) throws Exception {
    browser.click("button", isEarlier ? "Widen from here" : "Widen to here");
    return await("Preview:");
  }

  @Override
  String narrow() throws Exception {
    browser.click("button", "Narrow to this");
    return await("Preview:");
  }

  @Override
  String write() throws Exception {
    browser.clickAt("//section[@class='panel']//button[@class='main']");
    Eventually.holds(
        "the writes end", Duration.ofMinutes(1), () -> browser.run(HAS_ENDED).getAsBoolean());
    return await("undo of");
  }

  @Override
  String resume() throws Exception {
    assertThat(browser.text()).contains("Stopped");
    return write();
  }

  @Override
  String previewReversal() throws Exception {
    browser.click("button", "Undo this");
    return await("Preview:");
  }

  private void open() throws Exception {
    browser.open("about:blank");
    browser.open(server.console("undo/" + prefix.replace("/", "%2F")));
    browser.awaitText("The history begins");
  }

  private String submit(String field, String text) throws Exception {
    browser.type(field, text);
    browser.press(Browser.ENTER);
    return await("Preview:");
  }

  private String await(String text) throws Exception {
    browser.awaitText(text);
    return browser.run("return document.querySelector('.panel').innerText").getAsString();
  }
}
