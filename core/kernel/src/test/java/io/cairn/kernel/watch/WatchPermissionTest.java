// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.command.FeatureLevel;
import io.cairn.kernel.options.KernelOptions;
import io.cairn.kernel.virtual.KernelWorld;
import io.cairn.kernel.virtual.NamedCallers;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthRequest.Permission;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.WatchMessage;
import io.cairn.spi.store.WatchRequest;
import io.cairn.spi.store.WatchStream;
import org.junit.jupiter.api.Test;

/** Tests who may watch while users and roles change. */
final class WatchPermissionTest {
  @Test
  void watcherIsCreatedThoughUsersChangeWhileItsCallerIsIdentified() {
    KernelOptions options =
        KernelWorld.options(new KernelOptions.Flush(50, 3_000, 100, 9_000, 9_000));
    try (KernelWorld world = new KernelWorld(options, NamedCallers::guard)) {
      world.raiseLevel(FeatureLevel.ACCESS_CONTROL);
      change(world, new AuthRequest.UserAdd("root", "pw", false));
      change(world, new AuthRequest.UserGrantRole("root", "root"));
      change(world, new AuthRequest.UserAdd("ann", "pw", false));
      change(world, new AuthRequest.RoleAdd("reader"));
      Permission read = new Permission(Permission.Kind.READ, KeyRange.single(Bytes.utf8("k")));
      change(world, new AuthRequest.RoleGrantPermission("reader", read));
      change(world, new AuthRequest.UserGrantRole("ann", "reader"));
      change(world, new AuthRequest.Enable());

      WatchStream stream = world.kernel().watch().open(NamedCallers.caller("ann"), () -> {});
      stream.create(WatchRequest.of(KeyRange.single(Bytes.utf8("k")), 0));
      change(world, new AuthRequest.RoleAdd("another"));

      assertThat(stream.next()).isInstanceOf(WatchMessage.Created.class);
      stream.close();
    }
  }

  private static void change(KernelWorld world, AuthRequest request) {
    var _ = world.done(world.kernel().auth().execute(Caller.LOCAL, request));
  }
}
