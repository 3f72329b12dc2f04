// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.distribution.Distribution;
import io.cairn.distribution.EmbeddedServer;
import io.cairn.distribution.StartException;
import io.cairn.environment.FreePorts;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member serves no store of its own while the operator's store exists elsewhere. */
@Tag("slow")
final class SecondStoreTest {
  private static final Bytes KEY = Bytes.utf8("key");
  private static final String FORCE = "--force-new-cluster";

  @TempDir Path directory;

  private final List<String> urls =
      Stream.generate(() -> "http://127.0.0.1:" + FreePorts.next()).limit(3).toList();
  private final List<EmbeddedServer> running = new CopyOnWriteArrayList<>();

  @AfterEach
  void stopAll() {
    List.copyOf(running).forEach(this::stop);
  }

  @Test
  void firstMemberOfAGrownClusterDoesNotBeginAgain() throws Exception {
    EmbeddedServer first = start(0, cluster(0));
    var _ =
        first
            .store()
            .cluster()
            .add(Caller.LOCAL, List.of(urls.get(1)), true)
            .toCompletableFuture()
            .join();
    var _ = start(1, cluster(0, 1), "--initial-cluster-state=existing");
    stop(first);
    StoredMember.delete(data(0));

    // On a busy machine, the call may come after the start.
    Path log = directory.resolve("log");
    CompletableFuture<EmbeddedServer> again = launch(0, cluster(0), "--log-outputs=" + log);
    awaitText(log, "has founded a new store");
    var _ = again.handle((_, _) -> true).join();
    stopAll();

    assertThatThrownBy(() -> start(0, cluster(0)))
        .hasMessageContainingAll("127.0.0.1", "member add");
    String backup = directory.resolve("empty.db").toString();
    assertThat(
            SmallDistributionRestoreTest.tool(
                Distribution.installed(), "snapshot", "save", backup, "--data-dir=" + data(0)))
        .startsWith("exit 1")
        .contains("--accept-data-loss");
    stop(start(0, cluster(0), FORCE));
    put(start(0, cluster(0)));
  }

  @Test
  void addedMemberJoinsWithoutTheStateExisting() {
    EmbeddedServer first = start(0, cluster(0));
    put(first);
    var _ =
        first
            .store()
            .cluster()
            .add(Caller.LOCAL, List.of(urls.get(1)), false)
            .toCompletableFuture()
            .join();

    assertHasKey(start(1, cluster(0, 1)));
  }

  @Test
  void memberThatNeverServedDoesNotTakeOverBesideItsFounders() throws Exception {
    Future<EmbeddedServer> second = launch(1, cluster(0, 1, 2));
    var _ = start(2, cluster(0, 1, 2));
    var _ = second.get();
    restore(0, cluster(0, 1, 2));

    assertThatThrownBy(() -> start(0, cluster(0, 1, 2), FORCE))
        .hasMessageContainingAll(urls.get(1), "member add");
  }

  @Test
  void noStoreBeginsBesideARestoredMemberThatWasForced() throws Exception {
    String all = cluster(0, 1, 2);
    for (int member = 0; member < 3; member++) {
      restore(member, all);
    }
    assertHasKey(start(0, all, FORCE));

    for (Future<EmbeddedServer> other : List.of(launch(1, all), launch(2, all))) {
      assertThatThrownBy(other::get).hasMessageContaining("has taken over");
    }
    StoredMember.delete(data(1));
    assertThatThrownBy(() -> start(1, all)).hasMessageContaining("permanently removed");
  }

  @Test
  void callersOfAnotherClusterDoNotStopANewStore() throws Exception {
    Future<EmbeddedServer> second = launch(1, cluster(0, 1, 2));
    var _ = start(2, cluster(0, 1, 2));
    var _ = second.get();

    put(start(0, cluster(0)));
  }

  @Test
  void onlyOneOfTheMembersThatWereRestoredAloneServes() throws Exception {
    restore(0, cluster(0));
    restore(1, cluster(1));
    assertHasKey(start(0, cluster(0, 1, 2)));

    assertThatThrownBy(() -> start(1, cluster(0, 1, 2)))
        .hasMessageContainingAll(urls.get(0), "--initial-cluster");
    assertHasKey(start(1, cluster(1)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--initial-cluster-state=new",
        "--initial-cluster-state=existing",
        "--auto-rejoin"
      })
  @Tag("soak")
  void emptyFoundersJoinARestoredOne(String option) throws Exception {
    String all = cluster(0, 1, 2);
    Path log = directory.resolve("log");
    restore(0, all);
    var _ = launch(0, all, "--log-outputs=" + log);
    awaitText(log, "now serving peer traffic");

    Future<EmbeddedServer> second = launch(1, all, option);
    assertHasKey(start(2, all, option));
    assertHasKey(second.get());
  }

  @Test
  void ignoredSettingStopsAnEmptyMemberOnlyIfItNamesAStore() throws Exception {
    restore(0, cluster(0));
    String text =
        """
        data-dir: '%s'
        backend: lmdb
        log-outputs: [/dev/null]
        listen-client-urls: http://127.0.0.1:0
        advertise-client-urls: http://127.0.0.1:0
        listen-peer-urls: http://127.0.0.1:0
        """
            .formatted(data(2));
    Path file = Files.writeString(directory.resolve("cairn.yaml"), text);

    assertThatThrownBy(() -> start(0, cluster(0), "--config-file=" + file))
        .hasMessageContainingAll(data(0).toString(), data(2).toString(), "holds a store");
    put(start(1, cluster(1), "--config-file=" + file));
  }

  @Test
  void usedUpForceIsRefusedAtAnotherPlace() throws Exception {
    restore(0, cluster(0));
    stop(start(0, cluster(0), FORCE));
    String moved = "--data-dir=" + Files.move(data(0), directory.resolve("moved"));

    assertThatThrownBy(() -> start(0, cluster(0), moved, FORCE))
        .hasMessageContaining("member/FORCED");
    assertHasKey(start(0, cluster(0), moved));
  }

  private String cluster(Integer... members) {
    return Stream.of(members)
        .map(each -> "m" + each + "=" + urls.get(each))
        .collect(Collectors.joining(",", "--initial-cluster=", ""));
  }

  private Path data(int member) {
    return directory.resolve("m" + member);
  }

  private List<String> identity(int member, String cluster) {
    return new ArrayList<>(
        List.of(
            "--name=m" + member,
            "--data-dir=" + data(member),
            "--backend=lmdb",
            "--initial-advertise-peer-urls=" + urls.get(member),
            cluster));
  }

  private EmbeddedServer start(int member, String cluster, String... more) {
    List<String> options = identity(member, cluster);
    options.addAll(List.of("--listen-peer-urls=" + urls.get(member), "--log-outputs=/dev/null"));
    options.addAll(List.of(more));
    try {
      EmbeddedServer server = EmbeddedServer.start(options.toArray(String[]::new));
      running.add(server);
      return server;
    } catch (StartException e) {
      throw new IllegalStateException(e.getMessage(), e);
    }
  }

  private CompletableFuture<EmbeddedServer> launch(int member, String cluster, String... more) {
    return CompletableFuture.supplyAsync(
        () -> start(member, cluster, more), Thread.ofPlatform().daemon()::start);
  }

  /** The test's timeout limits the wait. */
  private static void awaitText(Path log, String text) throws Exception {
    while (!Files.exists(log) || !Files.readString(log).contains(text)) {
      var _ = new CountDownLatch(1).await(20, TimeUnit.MILLISECONDS);
    }
  }

  private void stop(EmbeddedServer server) {
    running.remove(server);
    server.close();
  }

  private void restore(int member, String cluster) throws Exception {
    String backup = directory.resolve("backup.db").toString();
    if (!Files.exists(Path.of(backup))) {
      String source = "--data-dir=" + directory.resolve("source");
      try (var server = EmbeddedServer.start(source, "--backend=lmdb", "--log-outputs=/dev/null")) {
        put(server);
      }
      tool(List.of("snapshot", "save", backup, source));
    }
    List<String> command = identity(member, cluster);
    command.addAll(0, List.of("snapshot", "restore", backup));
    tool(command);
  }

  private static void tool(List<String> command) {
    assertThat(
            SmallDistributionRestoreTest.tool(
                Distribution.installed(), command.toArray(String[]::new)))
        .startsWith("exit 0");
  }

  private static void put(EmbeddedServer server) {
    server.store().kv().put(Caller.LOCAL, PutRequest.of(KEY, KEY)).toCompletableFuture().join();
  }

  private static void assertHasKey(EmbeddedServer server) {
    RangeRequest read = RangeRequest.of(KeyRange.single(KEY));
    assertThat(server.store().kv().range(Caller.LOCAL, read).toCompletableFuture().join().count())
        .isOne();
  }
}
