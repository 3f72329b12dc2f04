// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.TxnRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * The console stays responsive with a million keys. The page never freezes, results start to appear
 * immediately, and no response is large.
 *
 * <p>The freeze time is the duration of the page's longest task, excluding time spent waiting for a
 * CPU. It is checked in every round. Display latency depends on the machine's load, so only the
 * fastest round counts. {@code -Dcairn.console.rounds=200} corresponds to about an hour of use.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("soak")
final class ConsoleWithManyKeysIT {
  private static final int KEYS = Integer.getInteger("cairn.console.keys", 1_000_000);
  private static final int ROUNDS = Integer.getInteger("cairn.console.rounds", 3);
  private static final double STALL_MILLIS_MAX = 200;

  /** The time limit for a result to start appearing. It is generous, to allow for busy machines. */
  private static final double WAIT_MILLIS_MAX = 1000;

  private static final long ANSWER_BYTES_MAX = 1_000_000;

  private static final int KEYS_PER_TXN = 100;
  private static final int TXNS_UNDER_WAY = 64;

  /** A script that records page freezes and measures display latency. */
  private static final String WATCH_PAGE =
      """
      window.sizes = [];
      let longest = 0;
      new PerformanceObserver((list) => list.getEntries().forEach((entry) => {
        longest = Math.max(longest, entry.duration);
      })).observe({type: 'longtask'});
      new PerformanceObserver((list) => list.getEntries().forEach((entry) => {
        window.sizes.push(entry.transferSize);
      })).observe({type: 'resource', buffered: true});
      window.shows = async (act, look) => {
        longest = 0;
        const began = performance.now();
        await act();
        while (!look()) {
          if (performance.now() - began > 30000) {
            throw new Error('nothing shows: ' + look);
          }
          await new Promise(requestAnimationFrame);
        }
        const millis = performance.now() - began;
        // Also what the page does right after something shows, and until the observer is told.
        await new Promise((resolve) => setTimeout(resolve, 100));
        return [millis, longest];
      };
      window.button = (text) => [...document.querySelectorAll('button')]
        .find((button) => button.textContent === text);
      window.rows = () => document.querySelectorAll('.list li').length;
      window.lists = (text) => [...document.querySelectorAll('.list button')]
        .some((button) => button.textContent === text);
      window.sized = (name, keys) => [...document.querySelectorAll('.list li')]
        .some((item) => item.textContent.startsWith(name + keys.toLocaleString('en') + ' keys'));
      window.says = (text) => document.body.textContent.includes(text);
      window.shown = (text) => document.querySelector('section[aria-label=Key]')
        ?.textContent.includes(text);
      """;

  private HttpServer server;
  private Browser browser;

  @BeforeAll
  void start(@TempDir Path folder) throws Exception {
    server = HttpServer.start(folder, "--quota-backend-bytes=-1");
    fill("pods/", KEYS * 4 / 10, i -> "ns-" + i / 1000 + "/pod-" + i);
    fill("events/", KEYS * 5 / 10, i -> "event-" + i);
    fill("config/", KEYS / 10, i -> i + "/settings");
    var _ = server.put("/kv/long/text", "A line of a long text.\n".repeat(60_000));
    browser = Browser.start(folder);
    browser.open(server.request("/console/").build().uri() + "#keys");
    var _ = browser.run(WATCH_PAGE);
  }

  private void fill(String folder, int count, IntFunction<String> name) {
    List<CompletableFuture<?>> inFlight = new ArrayList<>();
    for (int from = 0; from < count; from += KEYS_PER_TXN) {
      List<Operation> puts = new ArrayList<>();
      for (int i = from; i < Math.min(count, from + KEYS_PER_TXN); i++) {
        String value = "{\"number\":%d,\"phase\":\"Running\",\"ports\":[80,443]}".formatted(i);
        puts.add(PutRequest.of(Bytes.utf8(folder + name.apply(i)), Bytes.utf8(value)));
      }
      inFlight.add(
          server
              .store()
              .kv()
              .txn(Caller.LOCAL, new TxnRequest(List.of(), puts, List.of()))
              .toCompletableFuture());
      if (inFlight.size() == TXNS_UNDER_WAY) {
        inFlight.removeFirst().join();
      }
    }
    inFlight.forEach(CompletableFuture::join);
  }

  @AfterAll
  void stop() throws Exception {
    browser.close();
    server.close();
  }

  @Test
  void workWithAMillionKeysNeverWaits() throws Exception {
    Map<String, Double> shown = new LinkedHashMap<>();
    Map<String, Double> stoodStill = new LinkedHashMap<>();
    for (int round = 0; round < ROUNDS; round++) {
      for (Map.Entry<String, String> step : steps(round).entrySet()) {
        Took took = take(step.getValue());
        shown.merge(step.getKey(), took.shownMillis(), Math::min);
        stoodStill.merge(step.getKey(), took.stillMillis(), Math::max);
      }
      edit("config/" + round + "/settings");
    }

    assertThat(stoodStill)
        .as("milliseconds without a reaction")
        .allSatisfy((step, millis) -> assertThat(millis).isLessThan(STALL_MILLIS_MAX));
    assertThat(shown)
        .as("milliseconds until something shows")
        .allSatisfy((step, millis) -> assertThat(millis).isLessThan(WAIT_MILLIS_MAX));
    assertThat(browser.run("return Math.max(...window.sizes)").getAsLong())
        .as("bytes of the largest answer")
        .isBetween(1000L, ANSWER_BYTES_MAX);
  }

  @Test
  void pageThatStandsStillIsNoticed() throws Exception {
    // The script does half a second of work, excluding time spent waiting for a CPU.
    String busy =
        "let sum = 0; for (let i = 0; i < 5e8; i++) { sum += Math.sqrt(i); } self.sum = sum;";

    Took took = take("() => setTimeout(() => {" + busy + "}), () => true");

    assertThat(took.stillMillis()).isGreaterThan(STALL_MILLIS_MAX);
  }

  /** The display latency of a step, and how long the page was frozen during the step. */
  private record Took(double shownMillis, double stillMillis) {}

  private Took take(String step) throws Exception {
    double before = browser.busyMillis();
    JsonArray millis = browser.runWaiting("return await shows(" + step + ")").getAsJsonArray();
    double busy = browser.busyMillis() - before;
    return new Took(millis.get(0).getAsDouble(), Math.min(millis.get(1).getAsDouble(), busy));
  }

  /** Returns the user's actions, each with a condition that detects the first visible result. */
  private static Map<String, String> steps(int round) {
    int pod = KEYS / 10 + round;
    int event = KEYS / 3 + round;
    Map<String, String> steps = new LinkedHashMap<>();
    steps.put("all keys", "() => { location.hash = 'keys/'; }, () => lists('pods/')");
    steps.put(
        "counts",
        "() => {}, () => sized('pods/', %d) && shown('Most space')".formatted(KEYS * 4 / 10));
    steps.put("folders", "() => { location.hash = 'keys/pods%2F'; }, () => lists('ns-0/')");
    steps.put("many keys", "() => { location.hash = 'keys/events%2F'; }, () => lists('event-0')");
    steps.put("ranking", "() => {}, () => shown('Most space') && button('More')");
    steps.put("next page", "() => button('More').click(), () => rows() > 220");
    steps.put(
        "key",
        "() => { location.hash = 'keys/events%%2Fevent-%d'; }, () => shown('\"number\": %d')"
            .formatted(event, event));
    steps.put("history", "() => button('History').click(), () => shown('first version')");
    steps.put("search by beginning", search("event-" + event) + ", () => rows() === 1");
    steps.put("back", "() => { location.hash = 'keys/'; }, () => lists('pods/')");
    steps.put("search everywhere", search("pod-" + pod) + ", () => says('keys searched')");
    steps.put(
        "long value",
        "() => { location.hash = 'keys/long%2Ftext'; }, () => shown('These are the first')");
    steps.put(
        "cluster",
        "() => { location.hash = 'cluster'; }, () => says((%d).toLocaleString('en'))"
            .formatted(KEYS + 1));
    steps.put("changes", "() => { location.hash = 'changes'; }, () => says('Waiting for changes')");
    steps.put("leases", "() => { location.hash = 'leases'; }, () => says('There are no leases')");
    return steps;
  }

  private static String search(String wanted) {
    return ("() => { document.querySelector('[name=wanted]').value = '%s';"
            + " button('Search').click(); }")
        .formatted(wanted);
  }

  private void edit(String key) throws Exception {
    var _ = browser.run("location.hash = 'keys/" + key.replace("/", "%2F") + "'");
    browser.awaitText("\"phase\": \"Running\"");
    browser.click("button", "Edit");
    browser.type("value", "{\"phase\":\"Edited\"}");
    browser.click("button", "Save");
    browser.awaitText("Saved " + key);
  }
}
