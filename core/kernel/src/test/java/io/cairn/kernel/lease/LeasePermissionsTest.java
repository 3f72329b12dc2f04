// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.command.FeatureLevel;
import io.cairn.kernel.virtual.KernelWorld;
import io.cairn.kernel.virtual.NamedCallers;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthRequest.Permission;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.LeaseService;
import io.cairn.spi.store.LeaseService.KeptAlive;
import io.cairn.spi.store.LeaseService.Leases;
import io.cairn.spi.store.LeaseService.TimeToLive;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.Reason;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Signed tokens hold a revision of access control; {@code ann@3} is such a token. */
final class LeasePermissionsTest {
  @AutoClose private final KernelWorld world = new KernelWorld(NamedCallers::guard);

  @Test
  void administratorsNeedNoNewTokenForLeasesWithKeys() {
    letAnnUse(KeyRange.ALL);
    LeaseService leases = world.kernel().lease();
    var _ = world.done(leases.grant(Caller.LOCAL, 7, 1000));
    put("a", 7);

    Caller root = NamedCallers.caller("root@1");
    Caller ann = NamedCallers.caller("ann@1");

    assertThat(world.refused(leases.keepAlive(ann, 7))).isEqualTo(new Reason.AuthRevisionOld());
    assertThat(world.refused(leases.revoke(ann, 7))).isEqualTo(new Reason.AuthRevisionOld());
    assertThat(world.done(leases.keepAlive(root, 7)).ttlSeconds()).isEqualTo(1000);
    assertThat(world.done(leases.timeToLive(root, 7, true)).keys()).hasSize(1);
    assertThat(world.done(leases.list(root)).ids()).containsExactly(7L);
    assertThat(world.done(leases.revoke(root, 7)).header().revision()).isEqualTo(3);
  }

  /** The calling thread may be an event loop, whose other clients would wait. */
  @Test
  void manyKeysAreCheckedOnAnotherThread() {
    letAnnUse(KeyRange.prefix(Bytes.utf8("a")));
    LeaseService leases = world.kernel().lease();
    Caller ann = NamedCallers.caller("ann");
    var _ = world.done(leases.grant(Caller.LOCAL, 7, 1000));
    var _ = world.done(leases.grant(Caller.LOCAL, 8, 1000));
    for (int i = 0; i <= LeasePermissions.SHORT_KEYS; i++) {
      put("a" + i, 7);
    }
    put("a", 8);

    assertThat(leases.keepAlive(ann, 8)).isCompleted();
    CompletionStage<KeptAlive> renewal = leases.keepAlive(ann, 7);
    CompletionStage<TimeToLive> timeToLive = leases.timeToLive(ann, 7, true);
    CompletionStage<Leases> list = leases.list(ann);
    assertThat(List.of(renewal, timeToLive, list))
        .noneMatch(stage -> stage.toCompletableFuture().isDone());

    assertThat(world.done(renewal).ttlSeconds()).isEqualTo(1000);
    assertThat(world.done(timeToLive).keys()).hasSize(LeasePermissions.SHORT_KEYS + 1);
    assertThat(world.done(list).ids()).containsExactlyInAnyOrder(7L, 8L);
    put("b", 7);
    assertThat(world.refused(leases.keepAlive(ann, 7))).isEqualTo(new Reason.PermissionDenied());
    assertThat(world.refused(leases.timeToLive(ann, 7, true)))
        .isEqualTo(new Reason.PermissionDenied());
    assertThat(world.refused(leases.list(ann))).isEqualTo(new Reason.PermissionDenied());
  }

  private void letAnnUse(KeyRange keys) {
    world.raiseLevel(FeatureLevel.ACCESS_CONTROL);
    change(new AuthRequest.UserAdd("root", "pw", false));
    change(new AuthRequest.UserGrantRole("root", "root"));
    change(new AuthRequest.UserAdd("ann", "pw", false));
    change(new AuthRequest.RoleAdd("app"));
    Permission permission = new Permission(Permission.Kind.READWRITE, keys);
    change(new AuthRequest.RoleGrantPermission("app", permission));
    change(new AuthRequest.UserGrantRole("ann", "app"));
    change(new AuthRequest.Enable());
  }

  private void put(String key, long lease) {
    PutRequest put = new PutRequest(Bytes.utf8(key), Bytes.utf8("1"), lease, false, false, false);
    var _ = world.done(world.kernel().kv().put(Caller.LOCAL, put));
  }

  private void change(AuthRequest request) {
    var _ = world.done(world.kernel().auth().execute(Caller.LOCAL, request));
  }
}
