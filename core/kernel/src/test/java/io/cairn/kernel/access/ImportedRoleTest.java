// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.cluster.MemberChange;
import io.cairn.kernel.command.FeatureLevel;
import io.cairn.kernel.request.PendingResult;
import io.cairn.kernel.virtual.KernelWorld;
import io.cairn.kernel.virtual.NamedCallers;
import io.cairn.spi.auth.AccessTable;
import io.cairn.spi.auth.RoleRecord;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthRequest.Permission;
import io.cairn.spi.store.AuthRequest.Permission.Kind;
import io.cairn.spi.store.AuthResult;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.Reason;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A role from etcd has two permissions for one range. */
final class ImportedRoleTest {
  private static final KeyRange RANGE = KeyRange.prefix(Bytes.utf8("/app/"));
  private static final Permission READ = new Permission(Kind.READ, RANGE);
  private static final Permission BOTH = new Permission(Kind.READWRITE, RANGE);

  @AutoClose private final KernelWorld world = new KernelWorld(NamedCallers::guard);

  @BeforeEach
  void importTheRole() {
    change(MemberChange.ofInitialMember(KernelWorld.MEMBER, "", List.of("http://127.0.0.1:2380")));
    world.raiseLevel(FeatureLevel.ACCESS_CONTROL);
    world.time.passMillis(1_000);
    world.engine().commit(List.of(AccessTable.put(new RoleRecord("app", List.of(BOTH, BOTH)))));
    restart();
  }

  @Test
  void grantReplacesBothForGood() {
    world.done(grant(READ));

    assertThat(permissions()).containsExactly(READ);
    restart();
    assertThat(permissions()).containsExactly(READ);
  }

  @Test
  void refusedGrantChangesNothing() {
    assertThat(world.refused(grant(new Permission(Kind.UNKNOWN, RANGE))))
        .isEqualTo(new Reason.InvalidAuthManagement());

    assertThat(permissions()).containsExactly(BOTH, BOTH);
  }

  private CompletableFuture<AuthResult> grant(Permission permission) {
    return world
        .kernel()
        .auth()
        .execute(Caller.LOCAL, new AuthRequest.RoleGrantPermission("app", permission));
  }

  private List<Permission> permissions() {
    AuthResult role =
        world.done(world.kernel().auth().execute(Caller.LOCAL, new AuthRequest.RoleGet("app")));
    return ((AuthResult.Permissions) role).permissions();
  }

  private void restart() {
    world.time.passMillis(1_000);
    world.engine().barrier();
    world.crash(world.engine().commits());
    world.time.passMillis(1_000);
  }

  private void change(MemberChange change) {
    world.consensus().proposeChange(change.encode(), new PendingResult<>(Bytes.EMPTY));
    world.time.run();
  }
}
