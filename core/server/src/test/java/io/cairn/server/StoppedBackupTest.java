// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import static io.cairn.spi.store.Caller.LOCAL;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.cli.Cairnutl;
import io.cairn.cli.command.Terminal;
import io.cairn.client.CairnClient;
import io.cairn.distribution.Distribution;
import io.cairn.distribution.EmbeddedServer;
import io.cairn.distribution.StartException;
import io.cairn.environment.FileDisk;
import io.cairn.environment.SystemTime;
import io.cairn.kernel.backup.DatabaseReader;
import io.cairn.kernel.directory.Finding;
import io.cairn.kernel.directory.MemberDirectory;
import io.cairn.kernel.directory.Repairs;
import io.cairn.server.plugins.Plugins;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthResult;
import io.cairn.spi.store.Bytes;
import io.cairn.virtualtime.VirtualLog;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code cairnutl snapshot save --data-dir} on members whose engine is behind their log. */
@Tag("slow")
final class StoppedBackupTest {
  @TempDir Path directory;

  private record Run(int exitCode, String out, String err) {}

  @ParameterizedTest
  @ValueSource(strings = {"rocksdb", "lmdb", "sqlite"})
  void backupHasTheWritesOfTheLogAndLeavesTheDirectoryAlone(String backend) throws Exception {
    int hash = crashAfterWrites(backend);
    Map<Path, Bytes> before = contentOf(data());

    Run saved = save();

    assertThat(saved.exitCode()).as(saved.err()).isZero();
    assertThat(run("hashkv", file().toString()).out()).startsWith(Integer.toUnsignedString(hash));
    assertThat(contentOf(data())).isEqualTo(before);
    assertThat(directory).isDirectoryNotContaining("glob:**/cairn-scratch-*");
    Path restored = directory.resolve("restored");
    var _ =
        run("snapshot", "restore", file().toString(), "--backend=lmdb", "--data-dir=" + restored);
    try (EmbeddedServer server = start(restored, "lmdb")) {
      assertThat(join(server.store().lease().list(LOCAL)).ids()).containsExactly(7L);
      assertThat(join(server.store().auth().execute(LOCAL, new AuthRequest.RoleList())))
          .isInstanceOfSatisfying(
              AuthResult.Names.class, roles -> assertThat(roles.names()).containsExactly("reader"));
    }
  }

  @Test
  void memberWithoutItsLogIsSavedOnlyIfTheLossIsAccepted() throws Exception {
    var _ = crashAfterWrites("lmdb");
    Files.move(data().resolve(MemberDirectory.WAL), directory.resolve("lost"));

    assertNeedsAcceptance("no log files", 1);
  }

  @Test
  void damagedEngineIsSavedOnlyIfTheLossIsAccepted() throws Exception {
    var _ = crashAfterWrites("lmdb");
    Files.writeString(data().resolve("member/engine-1.damaged"), "a wrong checksum\n");

    assertNeedsAcceptance("a wrong checksum", 3);
  }

  @Test
  void unfinishedRejoinSavesTheFormerDataAtEachStep() throws Exception {
    var _ = crashAfterWrites("lmdb");
    FileDisk disk = new FileDisk(data());
    var member = new MemberDirectory(disk, "data");
    var repairs = new Repairs(disk, new SystemTime(), new VirtualLog(_ -> {}), 0);
    repairs.begin(Finding.lostLog(1, "another member has taken over"));

    repairs.keepAside("member/FORMAT");
    assertSavesFormerData();
    member.setAside(repairs, Optional.empty());
    assertSavesFormerData();
    var created = member.createUnstarted("lmdb", 1, 2, 3);
    assertSavesFormerData();
    var _ = member.boot(created, "lmdb");
    assertSavesFormerData();

    Files.move(data().resolve("repairs/1"), directory.resolve("removed"));
    assertThat(save("--accept-data-loss").err()).contains("Error", "another member");
  }

  private void assertSavesFormerData() throws IOException {
    Files.deleteIfExists(file());
    assertThat(save().err()).contains("repairs/1");
    assertSavedKeys(3);
  }

  private void assertNeedsAcceptance(String cause, int keys) {
    Run refused = save();
    assertThat(refused.exitCode()).isNotZero();
    assertThat(refused.err()).contains(cause, "--accept-data-loss");
    assertThat(file()).doesNotExist();

    assertThat(save("--accept-data-loss").err()).contains(cause);
    assertSavedKeys(keys);
  }

  private void assertSavedKeys(int count) {
    assertThat(run("snapshot", "status", file().toString(), "-w", "json").out())
        .contains("\"totalKey\":" + count + ",");
  }

  /** Leaves one key in the engine and three in the log, and returns the hash of the history. */
  private int crashAfterWrites(String backend) throws Exception {
    Path engine = data().resolve("member/engine-1");
    Path early = Files.createDirectory(directory.resolve("early"));
    try (EmbeddedServer server = start(data(), backend)) {
      server.client().put("early", "one");
    }
    for (Path each : contentOf(engine).keySet()) {
      Files.copy(each, early.resolve(each.getFileName()));
    }
    int hash;
    try (EmbeddedServer server = start(data(), backend)) {
      CairnClient client = server.client();
      client.compact(client.put("early", "two"));
      client.put("deleted", "three");
      client.delete("deleted");
      // Together these exceed what a replay keeps in memory.
      for (int i = 0; i < 12; i++) {
        client.put("large", Integer.toHexString(i).repeat(1 << 20));
      }
      var _ = join(server.store().lease().grant(LOCAL, 7, 3600));
      var _ = join(server.store().auth().execute(LOCAL, new AuthRequest.RoleAdd("reader")));
      client.put("last", "four");
      hash = join(server.store().maintenance().hashKv(LOCAL, 0)).hash();
    }
    Files.move(engine, directory.resolve("late"));
    Files.move(early, engine);
    return hash;
  }

  private Path data() {
    return directory.resolve("data");
  }

  private Path file() {
    return directory.resolve("backup.db");
  }

  private Run save(String... options) {
    return run(
        Stream.concat(
                Stream.of("snapshot", "save", file().toString(), "--data-dir=" + data()),
                Stream.of(options))
            .toArray(String[]::new));
  }

  private static Run run(String... arguments) {
    var out = new ByteArrayOutputStream();
    var err = new ByteArrayOutputStream();
    var parts =
        new ToolParts(Plugins.of(Distribution.installed().plugins())::withDropIns, Map.of());
    var terminal =
        new Terminal(new PrintStream(out, true, UTF_8), new PrintStream(err, true, UTF_8));
    int exitCode =
        new Cairnutl(parts, new RestoredFounding(parts), terminal).run(List.of(arguments));
    return new Run(exitCode, out.toString(UTF_8), err.toString(UTF_8));
  }

  private static EmbeddedServer start(Path data, String backend) throws StartException {
    return EmbeddedServer.start("--data-dir=" + data, "--backend=" + backend, "--log-level=fatal");
  }

  /** The digest of each file. */
  private static Map<Path, Bytes> contentOf(Path root) throws IOException {
    Map<Path, Bytes> content = new TreeMap<>();
    try (Stream<Path> files = Files.walk(root)) {
      for (Path each : files.filter(Files::isRegularFile).toList()) {
        content.put(each, Bytes.of(DatabaseReader.sha256().digest(Files.readAllBytes(each))));
      }
    }
    return content;
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }
}
