// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.endtoend.Concurrent;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The rules of an undo, on the console's page. */
@Concurrent
final class ConsoleUndoIT extends UndoRules {
  private Browser browser;

  @BeforeAll
  void startBrowser() throws Exception {
    browser =
        Browser.start(directory).orElseThrow(() -> new IllegalStateException("needs Chromium"));
  }

  @AfterAll
  void stopBrowser() throws Exception {
    browser.close();
  }

  @Test
  void patternNarrowsThePreviewWhichCanShowEveryKey() throws Exception {
    IntStream.range(10, 50).forEach(i -> put("x", "key" + i));
    long accident = delete("");
    open();
    browser.type("match", "key[123]");

    assertThat(submit("deleted", Long.toString(accident)))
        .contains("to restore: 30")
        .doesNotContain("key38");
    browser.click("button", "Show more (10)");

    assertThat(browser.text()).contains("key38");
  }

  @Test
  void drawingEstimatesTheRoutineOrSaysThatItHasNoTimes() throws Exception {
    String draw =
        """
        const rows = (first, last) => [{first, last, count: last - first + 1, key: ''}];
        const around = {before: rows(1, 20), selected: rows(21, 126), after: rows(127, 146), farBefore: 0, farAfter: 0};
        return drawing({...around, timeAt: times({%s, coarse: 0})}, {first: 21, last: 126}).textContent;
        """;

    assertThat(
            evaluate(
                draw.formatted(
                    "revisions: [1, 21, 126, 146], age_millis: [23000, 13000, 10000, 0]")))
        .contains("about 6 of the selected")
        .doesNotContain("unknown");
    assertThat(evaluate(draw.formatted("revisions: [], age_millis: []")))
        .contains("rates of these changes are unknown")
        .doesNotContain("of the selected");
  }

  @Test
  void onlyUnusualGapsDivideARow() throws Exception {
    String divide =
        """
        const rows = Array.from({length: 30}, (_, i) => ({first: i + 1, last: i + 1}));
        const cuts = (ages, coarse) => afterUnusualGaps(rows, times({revisions: [1, 11, 21, 31], age_millis: ages, coarse}));
        return JSON.stringify([cuts([500, 250, 0, 0], 0), cuts([498, 249, 0, 0], 0), cuts([3000, 2000, 1000, 0], 3), cuts([], 0)]);
        """;

    assertThat(evaluate(divide)).isEqualTo("[[11,21],[],[],[]]");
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
    var _ = browser.run("document.querySelector('.panel button.main').click()");
    return await("Undo this");
  }

  @Override
  String resume() throws Exception {
    assertThat(browser.text()).contains("Continue with");
    return write();
  }

  @Override
  String previewReversal() throws Exception {
    browser.click("button", "Undo this");
    return await("Preview:");
  }

  /** A test cannot choose the times of a real member, so scripts give them to the page's code. */
  private String evaluate(String script) throws Exception {
    open();
    return browser
        .runWaiting(
            "const {afterUnusualGaps, drawing, times} = await import('/console/surroundings.js');"
                + script)
        .getAsString();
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
