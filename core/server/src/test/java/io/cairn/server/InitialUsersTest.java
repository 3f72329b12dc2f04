// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.distribution.EmbeddedServer;
import io.cairn.distribution.StartException;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthResult;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts a server with the users file that the manual shows. */
@Tag("slow")
final class InitialUsersTest {
  private static final Caller ANONYMOUS = new Caller(null, null, false, false, Caller.Call.ENDLESS);

  @TempDir Path directory;

  @BeforeEach
  void writeFiles() throws IOException {
    String page = Files.readString(Path.of("../../docs/operate/auth.md"));
    Files.writeString(
        directory.resolve("users.yaml"), page.replaceFirst("(?s).*?```yaml(.*?)```.*", "$1"));
    Files.writeString(directory.resolve("root.password"), "secret\n");
  }

  @Test
  void storeIsClosedFromTheStartAndRestartsWithoutThePasswordFile() throws Exception {
    try (EmbeddedServer server = start()) {
      assertThatThrownBy(() -> execute(server, new AuthRequest.UserList()))
          .cause()
          .isInstanceOfSatisfying(
              StoreException.class,
              refusal -> assertThat(refusal.reason()).isEqualTo(new Reason.UserEmpty()));
    }
    Files.delete(directory.resolve("root.password"));

    try (EmbeddedServer server = start()) {
      assertThat(execute(server, new AuthRequest.Authenticate("root", "secret")))
          .isInstanceOf(AuthResult.Token.class);
    }
  }

  @Test
  void logFileIsForItsOwnerAlone() throws Exception {
    start().close();

    assertThat(Files.getPosixFilePermissions(directory.resolve("log")))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
  }

  @Test
  void colourCodeIsReportedWithItsLine() throws IOException {
    Files.writeString(
        directory.resolve("users.yaml"), "users:\n  root:\n    no-password: \033[95mtrue\n");

    assertThatThrownBy(this::start).hasMessageContainingAll("line 3", "U+001B");
  }

  @Test
  void badFileIsRefusedBeforeTheDirectoryIsCreated() throws IOException {
    Files.delete(directory.resolve("root.password"));

    assertThatThrownBy(this::start).hasMessageContaining("line 8");
    assertThat(directory.resolve("data")).doesNotExist();
  }

  @Test
  void storeWithoutUsersIsNotServedAfterAnUnfinishedStart() throws IOException {
    assertThatThrownBy(() -> start("--max-request-bytes=100"))
        .hasMessageContainingAll("--initial-users-file", "--max-request-bytes");
    Files.delete(directory.resolve("root.password"));

    assertThatThrownBy(this::start)
        .isInstanceOf(StartException.class)
        .hasMessageContaining("line 8");
  }

  @Test
  void openStoreIsRefusedWithARootPasswordOrWithAUsersFile() throws StartException {
    try (EmbeddedServer server = startWithoutFile()) {
      execute(server, new AuthRequest.RoleAdd("root"));
    }
    assertThatThrownBy(() -> startWithoutFile("--root-password=secret").close())
        .isInstanceOf(StartException.class)
        .hasMessageContaining("the store is open");
    assertThatThrownBy(() -> start().close()).hasMessageContaining("the store is open");

    try (EmbeddedServer server = startWithoutFile()) {
      execute(server, new AuthRequest.UserAdd("root", "secret", false));
      execute(server, new AuthRequest.UserGrantRole("root", "root"));
      execute(server, new AuthRequest.Enable());
    }
    try (EmbeddedServer server = startWithoutFile("--root-password=secret")) {
      assertThat(execute(server, new AuthRequest.Authenticate("root", "secret")))
          .isInstanceOf(AuthResult.Token.class);
    }
  }

  private EmbeddedServer start(String... more) throws StartException {
    String file = "--initial-users-file=" + directory.resolve("users.yaml");
    return startWithoutFile(Stream.concat(Stream.of(file), Stream.of(more)).toArray(String[]::new));
  }

  private EmbeddedServer startWithoutFile(String... more) throws StartException {
    Stream<String> options =
        Stream.of(
            "--backend=sqlite",
            "--bcrypt-cost=4",
            "--data-dir=" + directory.resolve("data"),
            "--log-outputs=" + directory.resolve("log"));
    return EmbeddedServer.start(Stream.concat(options, Stream.of(more)).toArray(String[]::new));
  }

  private static AuthResult execute(EmbeddedServer server, AuthRequest request) {
    return server.store().auth().execute(ANONYMOUS, request).toCompletableFuture().join();
  }
}
