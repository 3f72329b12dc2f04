// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.virtual.KernelWorld;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.LeaseService;
import org.junit.jupiter.api.Test;

/** C16: a read index alone does not prove that a member leads. */
final class LeaseConfirmationTest {
  @Test
  void deposedLeaderRenewsNothingAlthoughItHasAReadIndexAtOnce() {
    try (KernelWorld world = new KernelWorld()) {
      LeaseService leases = world.kernel().lease();
      long id = world.done(leases.grant(Caller.LOCAL, 1, 60)).id();
      assertThat(world.done(leases.keepAlive(Caller.LOCAL, id)).ttlSeconds()).isEqualTo(60);

      world.consensus().deposeUnnoticed();
      var renewal = leases.keepAlive(Caller.LOCAL, id).toCompletableFuture();
      world.time.passMillis(1);

      assertThat(renewal).isNotCompleted();
    }
  }
}
