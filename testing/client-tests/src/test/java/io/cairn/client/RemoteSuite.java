// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import static io.cairn.spi.store.Caller.LOCAL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.spi.store.Alarm;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthRequest.Permission;
import io.cairn.spi.store.AuthResult;
import io.cairn.spi.store.BackupStream;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.Member;
import io.cairn.spi.store.StoreService;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The contracts of the API over a connection, and what only a connection has. The server has users.
 */
abstract class RemoteSuite {
  @RegisterExtension
  final Clients clients = new Clients(() -> anonymous().password("root", "secret"));

  abstract ClientBuilder anonymous();

  @Nested
  final class KeysAndTransactions extends KeysContract {}

  @Nested
  final class WatchesAndMirrors extends WatchContract {}

  @Nested
  final class LeasesAndLocks extends LocksContract {}

  static void enableUsers(ClientBuilder anonymous) {
    try (CairnClient cairn = anonymous.password("root", "secret").connect()) {
      execute(cairn, new AuthRequest.UserAdd("root", "secret", false));
      execute(cairn, new AuthRequest.RoleAdd("root"));
      execute(cairn, new AuthRequest.UserGrantRole("root", "root"));
      execute(cairn, new AuthRequest.Enable());
      assertThat(cairn.count(Keys.all())).as("a client from before continues").isZero();
    }
  }

  @Test
  void wrongPasswordIsReportedWithoutThePassword() {
    assertThatThrownBy(anonymous().password("root", "hunter2")::connect)
        .hasMessageContaining("AuthenticationFailed")
        .hasMessageNotContaining("hunter2")
        .isInstanceOfSatisfying(CairnException.class, e -> assertThat(e.isRetryable()).isFalse());
  }

  @Test
  void userNeedsOnlyItsOwnPrefixAndOutlivesItsTokens(CairnClient root) {
    var permission = new Permission(Permission.Kind.READWRITE, KeyRange.prefix(Bytes.utf8("app/")));
    execute(root, new AuthRequest.UserAdd("app", "word", false));
    execute(root, new AuthRequest.RoleAdd("app"));
    execute(root, new AuthRequest.RoleGrantPermission("app", permission));
    execute(root, new AuthRequest.UserGrantRole("app", "app"));
    assertThat(execute(root, new AuthRequest.RoleGet("app")))
        .extracting("permissions")
        .isEqualTo(List.of(permission));
    assertThat(execute(root, new AuthRequest.UserList()))
        .extracting("names")
        .isEqualTo(List.of("app", "root"));
    var endTokens = new AuthRequest.UserChangePassword("app", "word");
    List<Change> seen = new CopyOnWriteArrayList<>();

    try (CairnClient app = anonymous().password("app", "word").connect()) {
      execute(root, endTokens);
      Watch watch = app.watch(Keys.prefix("app/"), seen::add);
      execute(root, endTokens);
      Lock lock = app.lock("app/lock");
      watch.sync();

      assertThat(seen).extracting(Change::revision).containsExactly(lock.fencingToken());
      assertThatThrownBy(() -> app.put("other", "")).hasMessageContaining("PermissionDenied");
      assertThatThrownBy(() -> app.watch(Keys.all(), seen::add))
          .hasMessageContaining("PermissionDenied");
    }
  }

  @Test
  void rejectedTokenIsReplacedFromItsSource(CairnClient root) {
    var valid = (AuthResult.Token) execute(root, new AuthRequest.Authenticate("root", "secret"));
    var tokens = List.of("expired.1", valid.token() + "\n").iterator();

    try (CairnClient cairn = anonymous().token(tokens::next).connect()) {
      assertThat(cairn.put("k", "v")).isPositive();
    }
    assertThatThrownBy(
            () -> {
              try (CairnClient cairn = anonymous().token(() -> "wrong.1").connect()) {
                cairn.put("k", "v");
              }
            })
        .hasMessageContaining("InvalidAuthToken");
  }

  @Test
  void oversizedWriteHasAKnownOutcome(CairnClient cairn) {
    assertThatThrownBy(() -> cairn.put("k", new byte[3 << 20]))
        .isExactlyInstanceOf(CairnException.class)
        .hasMessageContaining("RequestTooLarge");
  }

  @Test
  void leasesMembersAndAlarmsCanBeInspected(CairnClient cairn) {
    StoreService store = cairn.store();
    Lease lease = cairn.lease(Duration.ofMinutes(10));
    cairn.put("k", "v", lease);
    Alarm alarm = new Alarm(-7, Alarm.Kind.NOSPACE);

    var raised = join(store.maintenance().alarm(LOCAL, Alarm.Action.ACTIVATE, alarm));
    var status = join(store.maintenance().status(LOCAL));
    join(store.maintenance().alarm(LOCAL, Alarm.Action.DEACTIVATE, alarm));

    assertThat(status.alarms()).isEqualTo(raised.alarms()).containsExactly(alarm);
    assertThat(join(store.cluster().list(LOCAL, true)).members())
        .extracting(Member::id)
        .contains(status.leader());
    assertThat(join(store.lease().keepAlive(LOCAL, lease.id())).ttlSeconds()).isEqualTo(600);
    assertThat(join(store.lease().list(LOCAL)).ids()).contains(lease.id());
    assertThat(join(store.lease().timeToLive(LOCAL, lease.id(), true)).keys())
        .containsExactly(Bytes.utf8("k"));
  }

  @Test
  void backupEndsWithItsDigest(CairnClient cairn) throws Exception {
    cairn.put("k", new byte[1 << 20]);
    MessageDigest digest = MessageDigest.getInstance("SHA-256");

    try (BackupStream backup = join(cairn.store().maintenance().backup(LOCAL))) {
      BackupStream.Chunk chunk = join(backup.next());
      while (!chunk.last()) {
        digest.update(chunk.data().asByteBuffer());
        chunk = join(backup.next());
      }

      assertThat(chunk.data().toByteArray()).isEqualTo(digest.digest());
    }
  }

  static String freeUrl() {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return "http://127.0.0.1:" + socket.getLocalPort();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static AuthResult execute(CairnClient cairn, AuthRequest request) {
    return join(cairn.store().auth().execute(LOCAL, request));
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }
}
