// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.command.FeatureLevel;
import io.cairn.kernel.virtual.KernelWorld;
import io.cairn.kernel.virtual.NamedCallers;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KvService;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.TxnRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tokens that were issued before users or roles changed. */
final class OutdatedTokenTest {
  /** This matches etcd, which compares the revisions after each local read. */
  @Test
  void transactionWithoutKeysNeedsACurrentToken() {
    try (KernelWorld world = new KernelWorld(NamedCallers::guard)) {
      world.raiseLevel(FeatureLevel.ACCESS_CONTROL);
      change(world, new AuthRequest.UserAdd("root", "pw", false));
      change(world, new AuthRequest.UserGrantRole("root", "root"));
      KvService kv = world.kernel().kv();
      TxnRequest empty = new TxnRequest(List.of(), List.of(), List.of());
      assertThat(world.done(kv.txn(NamedCallers.caller("root@1"), empty)).succeeded()).isTrue();

      change(world, new AuthRequest.Enable());

      assertThat(world.refused(kv.txn(NamedCallers.caller("root@1"), empty)))
          .isEqualTo(new Reason.AuthRevisionOld());
      for (Caller current : List.of(NamedCallers.caller("root"), NamedCallers.caller(""))) {
        assertThat(world.done(kv.txn(current, empty)).succeeded()).isTrue();
      }
    }
  }

  private static void change(KernelWorld world, AuthRequest request) {
    var _ = world.done(world.kernel().auth().execute(Caller.LOCAL, request));
  }
}
