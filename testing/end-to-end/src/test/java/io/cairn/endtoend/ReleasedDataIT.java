// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.apiprotos.etcdserverpb.AuthUserListRequest;
import io.cairn.apiprotos.etcdserverpb.HashKVRequest;
import io.cairn.apiprotos.etcdserverpb.HashKVResponse;
import io.cairn.apiprotos.etcdserverpb.LeaseLeasesRequest;
import io.cairn.apiprotos.etcdserverpb.ResponseHeader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Opens data directories and backups that earlier builds wrote, and compares their content with
 * what those builds reported. The files must never be regenerated; a new format adds new files.
 *
 * <p>A name consists of the backend and a suffix. The member was stopped for {@code clean}, and
 * killed otherwise. With {@code users}, access control is enabled.
 */
@Concurrent
final class ReleasedDataIT {
  private static final Path FILES = Path.of("src/test/resources/format-1");

  @TempDir Path directory;

  /** A line of {@code directories.csv}. */
  record Written(String name, String identity, String content) {
    Path backup() {
      return FILES.resolve(name + ".db.xz");
    }
  }

  static Stream<Written> directories() throws IOException {
    return Files.readAllLines(FILES.resolve("directories.csv")).stream()
        .skip(1)
        .map(line -> line.split(", ", 4))
        .map(fields -> new Written(fields[0], fields[1] + ", " + fields[2], fields[3]));
  }

  static Stream<Written> backups() throws IOException {
    return directories().filter(written -> Files.exists(written.backup()));
  }

  @ParameterizedTest
  @MethodSource("directories")
  void directoryOpensWithItsIdentityAndContent(Written written) throws Exception {
    Path archive = FILES.resolve(written.name() + ".tar.xz");
    run("tar", "-xJf", archive.toString(), "-C", directory.toString());

    ResponseHeader header = assertContent(written, "m0", directory);

    assertThat("%x, %x".formatted(header.getClusterId(), header.getMemberId()))
        .isEqualTo(written.identity());
  }

  @ParameterizedTest
  @MethodSource("backups")
  void backupRestoresItsContent(Written written) throws Exception {
    run("xz", "-d", Files.copy(written.backup(), directory.resolve("backup.xz")).toString());
    Path data = directory.resolve("data");

    Cairnutl.ok(
        "snapshot",
        "restore",
        directory.resolve("backup").toString(),
        "--bump-revision=0",
        "--data-dir=" + data);

    assertContent(written, "default", data);
  }

  /** Starts a member, checks its content, and returns the header of a new write. */
  private static ResponseHeader assertContent(Written written, String member, Path data)
      throws Exception {
    String backend = "--backend=" + written.name().split("-", 2)[0];
    try (var server = ServerProcess.start(ServerProcess.Kind.CAIRN, member, data, backend);
        GrpcClient anonymous = new GrpcClient(server.port())) {
      GrpcClient client = anonymous;
      if (written.name().endsWith("-users")) {
        client = anonymous.login("root", "secret");
        assertUsers(client, anonymous.login("app", "pw"));
      }
      assertThat(contentOf(client)).isEqualTo(written.content());
      return client.kv().put(SeenState.put("after-upgrade")).getHeader();
    }
  }

  private static String contentOf(GrpcClient client) {
    HashKVResponse hash = client.maintenance().hashKV(HashKVRequest.getDefaultInstance());
    return "%d, %d, %d, %d, %x"
        .formatted(
            hash.getHeader().getRevision(),
            hash.getCompactRevision(),
            Integer.toUnsignedLong(hash.getHash()),
            client.getAll().getKvsCount(),
            client
                .lease()
                .leaseLeases(LeaseLeasesRequest.getDefaultInstance())
                .getLeases(0)
                .getID());
  }

  private static void assertUsers(GrpcClient root, GrpcClient app) {
    assertThat(root.auth().userList(AuthUserListRequest.getDefaultInstance()).getUsersList())
        .containsExactly("app", "robot", "root");
    assertThat(app.get("/app/001").getCount()).isOne();
    assertThat(app.get("/other").getCount()).isOne();
    assertThatThrownBy(() -> app.kv().put(SeenState.put("/other")))
        .hasMessageContaining("permission denied");
    assertThatThrownBy(() -> app.get("/large")).hasMessageContaining("permission denied");
  }

  private static void run(String... command) throws Exception {
    ServerProcess.run(null, Map.of("PATH", System.getenv("PATH")), List.of(command)).ok();
  }
}
