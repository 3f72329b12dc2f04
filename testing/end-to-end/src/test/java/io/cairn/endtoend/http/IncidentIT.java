// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.client.CairnClient;
import io.cairn.client.Keys;
import io.cairn.client.Lease;
import io.cairn.endtoend.Cairnutl;
import io.cairn.endtoend.Concurrent;
import io.cairn.endtoend.Eventually;
import io.cairn.endtoend.ServerProcess;
import io.cairn.spi.store.Alarm;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.WatchMessage;
import io.cairn.spi.store.WatchRequest;
import io.cairn.spi.store.WatchStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** {@code cairnutl du}, {@code undo} and {@code top} against one member with users. */
@Concurrent
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class IncidentIT {
  /** One run reads hundreds of megabytes, on a machine that other tests share. */
  private static final long RUN_SECONDS_MAX = 480;

  private HttpServer server;
  private CairnClient store;
  private Path directory;

  @BeforeAll
  void start(@TempDir Path temporary) throws Exception {
    directory = temporary;
    server =
        HttpServer.start(
            directory,
            "--bcrypt-cost=4",
            "--warning-unary-request-duration=1ns",
            "--log-outputs=" + directory.resolve("log"));
    store = CairnClient.of(server.store());
    server.addUser("root");
    server.addUser("shop");
    server.permitReading("shop", "/shop/", "/shop0");
    server.post("/v3/auth/enable", "{}");
  }

  @AfterAll
  void stop() {
    store.close();
    server.close();
  }

  @Test
  @Tag("soak")
  void undoRestoresOnlyWhatThePreviewShowedAndCanBeRepeatedAndUndone() throws Exception {
    IntStream.range(0, 250).forEach(i -> store.put("/a/" + i, "old"));
    long before = store.put("/a/changed", "old");
    store.delete(Keys.between("/a/0", "/a/a"));
    store.put("/a/changed", "new");
    store.put("/a/new", "new");

    assertThat(run("undo /a/")).containsPattern("250 +--deleted " + (before + 1) + " ");
    String apply = nextCommand(run("undo /a/ --rev " + before));
    store.put("/a/7", "later");
    store.delete("/a/changed");
    store.put("/a/9", "later");
    store.delete("/a/9");
    store.put("/a/6", "old");
    String result = run(apply);

    assertThat(result).contains("restored: 247").endsWith("changed since: 2\n  /a/7\n  /a/9");
    assertThat(keys("/a/"))
        .hasSize(250)
        .containsEntry("/a/7", "later")
        .containsEntry("/a/8", "old")
        .doesNotContainKey("/a/changed");
    assertThat(run(apply)).contains("Already as they were: 248");
    store.put("/a/newer", "x");
    store.put("/a/8", "later");
    store.put("/a/5", "old");
    assertThat(run(nextCommand(run(nextCommand(result)))))
        .contains("removed: 245", "changed since: 2\n");
    assertThat(keys("/a/")).containsOnlyKeys("/a/5", "/a/6", "/a/7", "/a/8", "/a/new", "/a/newer");
  }

  @Test
  @Tag("soak")
  void objectsOfKubernetesComeWithAdviceAlsoWithoutANamespace() throws Exception {
    long before = store.put("/k/namespaces/a", "{\"apiVersion\":\"v1\"}");
    store.delete("/k/namespaces/a");

    String preview = run("undo /k/ --deleted " + (before + 1));

    assertThat(preview).contains("stop kube-controller-manager", "--namespace NAME");
    assertThat(run(nextCommand(preview))).contains("Start kube-controller-manager");
  }

  @Test
  @Tag("soak")
  void revisionsOfAnUndoReverseItWithoutItsRecord() throws Exception {
    long before = store.put("/g/key", "x");
    store.delete("/g/key");
    String undo = "undo /g/ --apply --rev %d --until %d".formatted(before, before + 1);
    assertThat(run(undo + " -w json")).contains("\"written\":\"" + (before + 2) + "\"");

    assertThat(run(undo + " --reverse " + (before + 3))).contains("does not name: 1");
    assertThat(run(undo + " --reverse " + (before + 2))).contains("removed: 1");

    assertThat(keys("/g/")).isEmpty();
  }

  @Test
  @Tag("soak")
  void printedCommandSurvivesTheShellAndHasNoPassword() throws Exception {
    store.put("-it's$(echo)\u001b/key", "x");
    store.delete(Keys.prefix("-it"));
    String list =
        run("undo \\x2dit's$(echo)\\x1b --match \u001b|' --user root:" + HttpServer.PASSWORD);

    ServerProcess.Ended pasted =
        ServerProcess.run(
            directory,
            Map.of(
                "ETCDCTL_ENDPOINTS",
                server.url(),
                "ETCDCTL_PASSWORD",
                HttpServer.PASSWORD,
                "ETCDCTL_DIAL_TIMEOUT",
                "1m"),
            List.of(
                "bash",
                "-c",
                "\"$0\"/" + list.substring(list.lastIndexOf("cairnutl")),
                ServerProcess.launcher().resolveSibling("").toString()));

    assertThat(list).doesNotContain(HttpServer.PASSWORD, "\u001b");
    assertThat(pasted.lines()).contains("Deleted keys to restore: 1");
  }

  @Test
  @Tag("soak")
  void deletionOfMoreThanTheToolsHeapIsRead() throws Exception {
    try (HttpServer other =
            HttpServer.start(
                Files.createDirectory(directory.resolve("large")), "--backend=rocksdb");
        CairnClient large = CairnClient.of(other.store())) {
      // The keys alone are so long that their deletion arrives in fragments.
      String tail = "k".repeat(150_000);
      IntStream.range(0, 280).forEach(i -> large.put("/h/" + i + tail, new byte[1 << 20]));
      large.delete(Keys.prefix("/h/"));

      assertThat(run("undo /h/ --deleted 282 --limit 0 --user= --endpoints " + other.url()))
          .contains("to restore: 280");
    }
  }

  @Test
  void undoRevivesNoEndedLeaseAndNoLock() throws Exception {
    try (Lease alive = store.lease(Duration.ofMinutes(10))) {
      long before;
      try (Lease ended = store.lease(Duration.ofMinutes(10))) {
        store.put("/b/ended", "x", ended);
        store.put("/b/lock/" + Long.toHexString(alive.id()), "", alive);
        before = store.put("/b/alive", "x", alive);
      }
      store.delete(Keys.prefix("/b/"));

      assertThat(run("undo /b/ --until now --apply --rev " + before))
          .contains("was revoked: 1", "election: 1");

      assertThat(keys("/b/")).containsOnlyKeys("/b/alive");
      assertThat(store.get("/b/alive").orElseThrow().lease()).isEqualTo(alive.id());
    }
  }

  @Test
  @Tag("soak")
  void backupIsMeasuredLikeTheStoreAndOutlastsACompaction() throws Exception {
    IntStream.range(0, 5).forEach(_ -> store.put("/c/hot", "1234"));
    store.put("/c/gone", "x");
    store.delete("/c/gone");
    long before = store.put("/c/other", "old");
    run("snapshot save backup.db");
    assertThat(run("du /c/ -w json"))
        .contains("\"keys\":2,\"live_bytes\":21,\"history_records\":6,\"history_bytes\":55")
        .isEqualTo(run("du /c/ -w json --backup backup.db"));
    store.put("/c/hot", "new");
    store.compact(store.put("/c/other", "new"));

    assertThat(as("root", "undo /c/ --rev " + before, 1)).contains("compacted", "--backup");
    run("undo /c/ --backup backup.db --match hot|gone --revert-changed --until now --apply");

    assertThat(keys("/c/")).isEqualTo(Map.of("/c/hot", "1234", "/c/other", "new"));
  }

  @Test
  @Tag("soak")
  void userLearnsAndWritesOnlyWhatItsRolesPermit() throws Exception {
    long before = store.put("/shop/\u001b[2J\u009b", "x");
    store.delete(Keys.prefix("/shop/"));

    for (String command : List.of("top", "du", "undo /")) {
      assertThat(as("shop", command, 1)).contains("PermissionDenied");
    }
    assertThat(as("shop", "undo /shop/\\x1b --until now --apply --rev " + before, 1))
        .contains("Refused by the cluster: 1\n  /shop/\\x1b[2J\\xc2\\x9b");
    assertThat(keys("/shop/")).isEmpty();
  }

  @Test
  @Tag("soak")
  void topAndTheLogNameTheUserAndTheKeysButNoValue() throws Exception {
    try (CairnClient client =
        CairnClient.builder()
            .endpoints(server.url())
            .password("root", HttpServer.PASSWORD)
            .connect()) {
      IntStream.range(0, 20).forEach(_ -> client.put("/d/hot", "confidential".repeat(10_000)));
    }

    assertThat(run("top --limit 1"))
        .containsPattern(" 20 +0 +2.3 MiB .* put +root@127.0.0.1:\\d+ +/d/\n")
        .containsPattern("put +/d/hot")
        .contains(" root@127.0.0.1\n");
    assertThat(Files.readString(directory.resolve("log")))
        .containsPattern("request stats.*127.0.0.1:.*\"user\":\"root\".*KV/Put.*/d/hot")
        .containsPattern("request stats.*\"user\":\"root\".*Authenticate")
        .doesNotContain("confidential");
  }

  @Test
  @Tag("soak")
  void topShowsAWatcherWhoseClientDoesNotRead() throws Exception {
    try (WatchStream stream = server.store().watch().open(Caller.LOCAL, () -> {})) {
      stream.create(
          new WatchRequest(Bytes.utf8("/e"), Bytes.EMPTY, 0, false, false, false, false, 0, false));
      assertThat(stream.next()).isInstanceOf(WatchMessage.Created.class);
      store.put("/e", "x");

      Eventually.holds(
          "the watcher lags",
          Duration.ofMinutes(1),
          () -> run("top").matches("(?s).*Watchers that lag.*/e"));
      assertThat(stream.next()).isInstanceOf(WatchMessage.Events.class);
      assertThat(run("top")).doesNotContain("Watchers that lag");
    }
  }

  @Test
  @Tag("soak")
  void adviceForAFullStoreKeepsTheDeletedKeys() throws Exception {
    long before = store.put("/f/key", "x");
    store.delete("/f/key");
    server.setQuotaAlarm(Alarm.Action.ACTIVATE);
    String refusal;
    try {
      refusal = as("root", "undo /f/ --until now --apply --rev " + before, 1);
      assertThat(run("du /f/")).contains("/f/key (deleted)");
      run("snapshot save FILE");
      store.compact(before + 1);
    } finally {
      server.setQuotaAlarm(Alarm.Action.DEACTIVATE);
    }

    run("undo /f/ --until now --apply " + advice(refusal));

    assertThat(keys("/f/")).containsOnlyKeys("/f/key");
  }

  @Test
  @Tag("soak")
  void timeBeforeTheStartIsRefused() throws Exception {
    assertThat(as("root", "undo / --at 2020-01-01T00:00Z", 1)).contains("no member knows", "--rev");
  }

  private Map<String, String> keys(String prefix) {
    return store.list(Keys.prefix(prefix)).toMap();
  }

  private static String nextCommand(String output) {
    return output.substring(output.lastIndexOf("undo /")).lines().findFirst().orElseThrow();
  }

  private static String advice(String output) {
    return output.substring(output.lastIndexOf(": ") + 2);
  }

  private String run(String arguments) throws Exception {
    return as("root", arguments, 0);
  }

  private String as(String user, String arguments, int exitCode) throws Exception {
    List<String> command = new ArrayList<>(List.of(arguments.split(" ", -1)));
    command.addFirst(Cairnutl.PROGRAM);
    ServerProcess.Ended ended =
        ServerProcess.run(
            directory,
            Map.of(
                "ETCDCTL_ENDPOINTS",
                server.url(),
                "ETCDCTL_USER",
                user + ":" + HttpServer.PASSWORD,
                "TMPDIR",
                directory.toString(),
                "ETCDCTL_DIAL_TIMEOUT",
                "1m",
                "ETCDCTL_COMMAND_TIMEOUT",
                "5m"),
            command,
            RUN_SECONDS_MAX);
    assertThat(ended.exitCode()).as("%s", ended.lines()).isEqualTo(exitCode);
    return String.join("\n", ended.lines());
  }
}
