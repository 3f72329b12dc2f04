// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.cairn.apiprotos.etcdserverpb.RangeRequest;
import io.cairn.apiprotos.etcdserverpb.RangeResponse;
import io.cairn.consensuspostgres.jdbc.PostgresServer;
import io.cairn.endtoend.Concurrent;
import io.cairn.endtoend.Etcdctl;
import io.cairn.endtoend.Eventually;
import io.cairn.endtoend.GrpcClient;
import io.cairn.endtoend.ServerProcess;
import io.cairn.environment.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands of {@code postgres-recovery.md}, on a store that the first release has written. */
@Concurrent
@Tag("soak")
final class PostgresCopiesIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);
  private static final RangeRequest ALL =
      RangeRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO).build();

  @TempDir Path directory;
  @AutoClose private final PostgresServer database = PostgresServer.start();
  private final ManualPage page = ManualPage.read("operate/postgres-recovery.md");
  private final int clientPort = FreePorts.next();
  private final int peerPort = FreePorts.next();

  PostgresCopiesIT() throws Exception {}

  @Test
  void drillServesTheDumpAndLeavesTheOriginalAndItsArchiveAlone() throws Exception {
    Path archive = Files.createDirectory(directory.resolve("archive"));
    List<ManualPage.Block> drill = page.under("Run a drill");
    try (ServerProcess original = startOriginal("--archive-url=" + archive)) {
      RangeResponse dumped = read(original, ALL);
      assertThat(dumped.getKvsList())
          .map(kv ->
              kv.getKey().toStringUtf8()
                  + "="
                  + kv.getValue().toStringUtf8()
                  + "@"
                  + kv.getModRevision())
          .containsExactly("in-log=3@5", "in-snapshot=1@2");
      String timeline = awaitTimeline(original);
      run(page.under("Take a dump").getFirst());
      run(drill.get(0));

      try (ServerProcess copy = start(drill.get(1), "ETCD_ARCHIVE_URL=" + archive)) {
        assertThat(read(copy, ALL).getKvsList()).isEqualTo(dumped.getKvsList());
        assertThat(awaitTimeline(copy)).isNotEqualTo(timeline);
        Eventually.holds(
            "a refusal of the copy",
            PATIENCE,
            () -> original.log().contains("lacks the cluster's key"));
        run(drill.get(2));
        assertThat(etcdctl(copy).ok("member", "list")).hasLineCount(1);
        var _ = etcdctl(copy).ok("del", "--prefix", "in-");
        assertThat(read(copy, ALL).getKvsList()).isEmpty();
      }

      assertSameStore(read(original, ALL), dumped);
      assertThat(original.logLines()).noneMatch(line -> line.contains("peer became active"));
    }
  }

  @Test
  void restoreKeepsTheDumpedKeysAndUsesNoRevisionTwice() throws Exception {
    RangeResponse dumped;
    long lost;
    try (ServerProcess original = startOriginal()) {
      var _ = etcdctl(original).ok("put", "before", "the dump");
      dumped = read(original, ALL);
      run(page.under("Take a dump").getFirst());
      var _ = etcdctl(original).ok("put", "after", "the dump");
      lost = read(original, ALL).getHeader().getRevision();
      original.kill();
    }

    run(page.under("Run a drill").get(0));
    try (ServerProcess copy = start(page.under("Run a drill").get(1))) {
      assertThatThrownBy(() -> read(copy, ALL.toBuilder().setRevision(lost).build()))
          .as("a member that serves the dump itself")
          .hasMessageContaining("compacted");
      assertThat(copy.stop()).as("the status after SIGTERM").isEqualTo(143);
    }
    try (ServerProcess first = start(page.under("Restore a dump").getFirst());
        ServerProcess second = startMember("second", "--postgres-schema=restored")) {
      RangeResponse restored = read(first, ALL);

      assertThat(restored.getKvsList()).isEqualTo(dumped.getKvsList());
      assertThat(restored.getHeader().getRevision()).isGreaterThan(lost);
      assertSameStore(read(second, ALL), restored);
      assertThatThrownBy(() -> read(second, ALL.toBuilder().setRevision(lost).build()))
          .hasMessageContaining("compacted");
    }
  }

  @Test
  void operatorWhoVouchesForADumpKeepsItsRevisionAndHistory() throws Exception {
    try (ServerProcess moved = startOriginal("--postgres-keep-revision")) {
      RangeResponse past = read(moved, ALL.toBuilder().setRevision(2).build());

      assertThat(past.getHeader().getRevision()).isEqualTo(5);
      assertThat(past.getKvsList())
          .map(kv -> kv.getKey().toStringUtf8())
          .containsExactly("in-snapshot");
    }
  }

  private ServerProcess startOriginal(String... flags) throws Exception {
    database.load(PostgresServer.firstRevision("cairn"));
    database.execute("CREATE DATABASE cairn TEMPLATE store OWNER cairn");
    return startMember("original", flags);
  }

  private ServerProcess startMember(String name, String... more) throws Exception {
    List<String> flags = new ArrayList<>(List.of(more));
    flags.add("--consensus=postgres");
    flags.add("--postgres-url=postgresql://cairn@" + database.address() + "/cairn");
    flags.add("--postgres-password-file=" + database.passwordFile());
    return ServerProcess.start(
        ServerProcess.Kind.CAIRN, directory.resolve(name), flags.toArray(String[]::new));
  }

  private ServerProcess start(ManualPage.Block block, String... variables) throws Exception {
    ServerProcess member =
        ServerProcess.prepare(
            shell("exec " + block.commands(), variables),
            clientPort,
            directory.resolve("member.log"));
    member.launch();
    member.awaitReady();
    return member;
  }

  private void run(ManualPage.Block block) throws Exception {
    ServerProcess.run(shell(block.commands())).ok();
  }

  /** Replaces the page's addresses, and nothing else. */
  private List<String> shell(String commands, String... variables) {
    String local =
        Pattern.compile("[0-9.]+:1?23(79|80)")
            .matcher(commands)
            .replaceAll(
                address -> "127.0.0.1:" + (address.group().endsWith("79") ? clientPort : peerPort))
            .replace("db.example.com", database.address());
    List<String> command = new ArrayList<>(List.of("/usr/bin/env", "--chdir=" + directory));
    command.add("PATH=" + ServerProcess.launcher().getParent() + ":" + System.getenv("PATH"));
    command.add("PGPASSWORD=" + PostgresServer.PASSWORD);
    command.addAll(List.of(variables));
    command.addAll(List.of("/bin/sh", "-ec", local));
    return command;
  }

  private static String awaitTimeline(ServerProcess member) throws Exception {
    Pattern field = Pattern.compile("\"timeline\":\"[^\"]+");
    return Eventually.find(
            "a timeline", PATIENCE, () -> field.matcher(member.log()).results().findFirst())
        .group();
  }

  private static Etcdctl etcdctl(ServerProcess member) {
    return new Etcdctl("127.0.0.1:" + member.port());
  }

  private static RangeResponse read(ServerProcess member, RangeRequest request) {
    try (GrpcClient client = new GrpcClient("127.0.0.1", member.port())) {
      return client.kv().range(request);
    }
  }

  private static void assertSameStore(RangeResponse actual, RangeResponse expected) {
    assertThat(actual.getKvsList()).isEqualTo(expected.getKvsList());
    assertThat(actual.getHeader().getRevision()).isEqualTo(expected.getHeader().getRevision());
  }
}
