// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.command.FeatureLevel;
import io.cairn.kernel.options.KernelOptions;
import io.cairn.kernel.state.Tables;
import io.cairn.kernel.virtual.KernelWorld;
import io.cairn.kernel.virtual.NamedCallers;
import io.cairn.spi.auth.AccessTable;
import io.cairn.spi.auth.RoleRecord;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthRequest.Permission;
import io.cairn.spi.store.AuthResult;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how the kernel enforces the memory limit for users and roles. */
final class AuthGrowthTest {
  @AutoClose
  private final KernelWorld world =
      new KernelWorld(
          KernelWorld.options(new KernelOptions.Flush(10_000, 8 << 20, 100, 50_000, 32 << 20)),
          () -> NamedCallers.guard(100_000));

  @BeforeEach
  void begin() {
    world.raiseLevel(FeatureLevel.ACCESS_CONTROL);
    change(new AuthRequest.RoleAdd("shop"));
  }

  private CompletionStage<AuthResult> execute(String user, AuthRequest request) {
    return world.kernel().auth().execute(NamedCallers.caller(user), request);
  }

  private void change(AuthRequest request) {
    var _ = world.done(execute("root", request));
  }

  private static AuthRequest grant(String key) {
    return new AuthRequest.RoleGrantPermission(
        "shop", new Permission(Permission.Kind.READ, KeyRange.single(Bytes.utf8(key))));
  }

  private List<Permission> storedPermissions() {
    List<Permission> stored = new ArrayList<>();
    try (StorageView view = world.engine().view()) {
      view.get(
          Tables.AUTH,
          List.of(AccessTable.roleKey("shop")),
          (_, row) -> stored.addAll(RoleRecord.decode(row).permissions()));
    }
    return stored;
  }

  @Test
  void refusedGrowthIsNotProposedAndRevealsNothingToOthers() {
    change(new AuthRequest.UserAdd("root", "", true));
    change(new AuthRequest.UserGrantRole("root", "root"));
    change(new AuthRequest.Enable());
    AuthRequest huge = new AuthRequest.RoleAdd("r".repeat(60_000));
    long index = appliedIndex();

    assertThat(world.refused(execute("root", huge))).isEqualTo(new Reason.AuthStoreFull());
    assertThat(world.refused(execute("", huge))).isEqualTo(new Reason.UserEmpty());
    assertThat(appliedIndex()).isEqualTo(index);
  }

  @Test
  void largeRequestNeedsALoginWhileAccessControlIsOn() {
    Function<String, CompletionStage<?>> check =
        user -> world.kernel().auth().authorizeLargeRequest(NamedCallers.caller(user));
    assertThat(check.apply("").toCompletableFuture()).isCompleted();
    change(new AuthRequest.UserAdd("root", "", true));
    change(new AuthRequest.UserGrantRole("root", "root"));
    change(new AuthRequest.Enable());

    assertThat(check.apply("root").toCompletableFuture()).isCompleted();
    assertThat(world.refused(check.apply(""))).isEqualTo(new Reason.UserEmpty());
  }

  private long appliedIndex() {
    return world.done(world.kernel().maintenance().status(Caller.LOCAL)).raftAppliedIndex();
  }

  @Test
  void failedAndDeniedCommandsReleaseTheirReservation() {
    change(new AuthRequest.UserAdd("root", "", true));
    change(new AuthRequest.UserGrantRole("root", "root"));
    change(new AuthRequest.Enable());
    AuthRequest large = new AuthRequest.UserGrantRole("root", "r".repeat(30_000));

    for (int i = 0; i < 3; i++) {
      assertThat(world.refused(execute("root", large))).isEqualTo(new Reason.RoleNotFound());
      assertThat(world.refused(execute("", large))).isEqualTo(new Reason.UserEmpty());
    }
  }

  @Test
  void copiesOfALargeRoleAreChargedWhileTheyWaitForTheEngine() {
    // No lane runs, so any commit must be made while entries are applied.
    for (int i = 0; i < 20; i++) {
      assertThat(execute("", grant("k".repeat(1000) + i))).isCompleted();
    }

    assertThat(storedPermissions()).hasSizeGreaterThan(15);
  }

  @Test
  void lastVersionOfARoleIsStoredWhenOneCommitHoldsSeveral() {
    for (AuthRequest request :
        List.of(
            grant("a"),
            new AuthRequest.RoleDelete("shop"),
            new AuthRequest.RoleAdd("shop"),
            grant("b"),
            grant("c"))) {
      assertThat(execute("", request)).isCompleted();
    }

    world.time.passMillis(100);

    assertThat(storedPermissions())
        .extracting(one -> one.range().key().toUtf8())
        .containsExactly("b", "c");
  }

  @Test
  void nameThatIsNotUnicodeIsNotTakenForAnother() {
    change(new AuthRequest.UserAdd("?", "", true));

    assertThat(world.refused(execute("", new AuthRequest.UserDelete("\ud800"))))
        .isEqualTo(new Reason.InvalidAuthManagement());
  }

  @Test
  void onlyAdministratorsMayChangeASetting() {
    change(new AuthRequest.UserAdd("root", "", true));
    change(new AuthRequest.UserAdd("ann", "", true));
    change(new AuthRequest.UserGrantRole("root", "root"));
    change(new AuthRequest.Enable());

    assertThat(
            world
                .kernel()
                .auth()
                .authorizeSetting(NamedCallers.caller("root"), "log-level", "DEBUG"))
        .isCompleted();
    assertThat(
            world.refused(
                world
                    .kernel()
                    .auth()
                    .authorizeSetting(NamedCallers.caller("ann"), "log-level", "DEBUG")))
        .isEqualTo(new Reason.PermissionDenied());
  }
}
