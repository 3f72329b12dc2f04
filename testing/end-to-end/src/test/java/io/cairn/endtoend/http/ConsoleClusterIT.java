// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.distribution.EmbeddedServer;
import io.cairn.endtoend.Eventually;
import io.cairn.endtoend.monitoring.TestCluster;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.PutRequest;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the console of one member shows of the others. */
final class ConsoleClusterIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  /** The members of which the table shows how long their writes take. */
  private static final String MEASURED =
      "return [...document.querySelectorAll('td[data-heading=\"Writes/s\"] .quiet')]"
          + ".filter((cell) => cell.textContent.endsWith('ms')).length";

  @Test
  void membersAreAskedForTheirLoadAndMissedWhenTheyAreGone(@TempDir Path folder) throws Exception {
    try (TestCluster cluster = TestCluster.start(folder);
        Browser browser =
            Browser.start(folder).orElseThrow(() -> new IllegalStateException("needs Chromium"))) {
      browser.open(cluster.members().getFirst().clientUrl() + "/console/#cluster");
      browser.awaitText("3, all answer");

      Eventually.holds(
          "the writes of all members are shown",
          PATIENCE,
          () -> {
            cluster.members().forEach(ConsoleClusterIT::put);
            return browser.run(MEASURED).getAsInt() == 3;
          });

      cluster.members().getLast().close();

      browser.awaitText("2 of 3 answer");
      assertThat(browser.text()).contains("no answer", "(of 2 members)");
    }
  }

  @Test
  void keysAreShownWithAWarningWhileThereIsNoMajority(@TempDir Path folder) throws Exception {
    try (TestCluster cluster = TestCluster.start(folder);
        Browser browser =
            Browser.start(folder).orElseThrow(() -> new IllegalStateException("needs Chromium"))) {
      EmbeddedServer left = cluster.members().getFirst();
      put(left);
      cluster.members().subList(1, 3).forEach(EmbeddedServer::close);
      Eventually.holds("the member has no leader", PATIENCE, () -> leaderOf(left) == 0);

      browser.open(left.clientUrl() + "/console/#keys/load");

      browser.awaitText("its value");
      assertThat(browser.text()).contains("may be out of date");
    }
  }

  private static long leaderOf(EmbeddedServer member) {
    return member.store().maintenance().status(Caller.LOCAL).toCompletableFuture().join().leader();
  }

  private static void put(EmbeddedServer member) {
    var put = PutRequest.of(Bytes.utf8("load"), Bytes.utf8("its value"));
    member.store().kv().put(Caller.LOCAL, put).toCompletableFuture().join();
  }
}
