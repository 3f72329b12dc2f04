// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.virtual.KernelWorld;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.LeaseService;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The leader has not applied an entry that another member may have acknowledged. */
final class RenewalAfterRevocationTest {
  @AutoClose private final KernelWorld world = new KernelWorld();
  private final LeaseService leases = world.kernel().lease();

  @Test
  void renewalWaitsOnlyForTheRevocationOfItsOwnLease() {
    world.done(leases.grant(Caller.LOCAL, 1, 600));
    world.done(leases.grant(Caller.LOCAL, 2, 600));
    world.consensus().hold(true);
    var _ = leases.revoke(Caller.LOCAL, 1);

    var revoked = leases.keepAlive(Caller.LOCAL, 1);
    assertThat(world.done(leases.keepAlive(Caller.LOCAL, 2)).ttlSeconds()).isEqualTo(600);
    world.consensus().hold(false);

    assertThat(world.done(revoked).ttlSeconds()).isZero();
  }

  @Test
  void renewalReportsTheTtlOfTheLeaseThatWasGrantedAgain() {
    world.done(leases.grant(Caller.LOCAL, 1, 600));
    world.consensus().hold(true);
    var _ = leases.revoke(Caller.LOCAL, 1);
    var _ = leases.grant(Caller.LOCAL, 1, 5);

    var renewed = leases.keepAlive(Caller.LOCAL, 1);
    world.time.run();
    world.consensus().hold(false);

    assertThat(world.done(renewed).ttlSeconds()).isEqualTo(5);
  }

  @Test
  void renewalWaitsForEntriesThatWereNotAnnounced() {
    PendingRevocations revocations = new PendingRevocations();
    revocations.committed(7, 0);

    assertThat(revocations.indexToAwait(1, 7)).isZero();
    assertThat(revocations.indexToAwait(1, 8)).isEqualTo(8);
  }
}
