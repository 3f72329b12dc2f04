// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import static io.cairn.client.RemoteSuite.join;
import static io.cairn.spi.store.Caller.LOCAL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthRequest.Permission;
import io.cairn.spi.store.AuthResult;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.Member;
import io.cairn.spi.store.StoreService;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Logins and the member list, which need calls that reach a member unchanged. */
interface MemberContract {
  ClientBuilder anonymous();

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
  default void wrongPasswordIsReportedWithoutThePassword() {
    assertThatThrownBy(anonymous().password("root", "hunter2")::connect)
        .hasMessageContaining("AuthenticationFailed")
        .hasMessageNotContaining("hunter2")
        .isInstanceOfSatisfying(CairnException.class, e -> assertThat(e.isRetryable()).isFalse());
  }

  @Test
  default void userNeedsOnlyItsOwnPrefixAndOutlivesItsTokens(CairnClient root) {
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
  default void rejectedTokenIsReplacedFromItsSource(CairnClient root) {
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
  default void mirrorAndLockOutliveASourceOfStaleTokens(CairnClient root) {
    var login = new AuthRequest.Authenticate("root", "secret");
    Supplier<String> fresh = () -> ((AuthResult.Token) execute(root, login)).token();
    String old = fresh.get();
    AtomicInteger calls = new AtomicInteger();
    try (CairnClient cairn =
        anonymous().token(() -> calls.incrementAndGet() < 20 ? old : fresh.get()).connect()) {
      Mirror mirror = cairn.mirror(Keys.key("k"));
      Lock lock = cairn.lock("l", LocksContract.TTL);

      execute(root, new AuthRequest.UserChangePassword("root", "secret"));
      root.put("k", "v");

      Await.until(() -> mirror.get("k").isPresent());
      assertThat(lock.isHeld()).isTrue();
    }
  }

  @Test
  default void leaderIsAMember(CairnClient cairn) {
    StoreService store = cairn.store();

    assertThat(join(store.cluster().list(LOCAL, true)).members())
        .extracting(Member::id)
        .contains(join(store.maintenance().status(LOCAL)).leader());
  }

  private static AuthResult execute(CairnClient cairn, AuthRequest request) {
    return join(cairn.store().auth().execute(LOCAL, request));
  }
}
