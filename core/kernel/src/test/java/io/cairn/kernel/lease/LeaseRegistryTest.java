// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.kernel.lease.LeaseRegistry.Lease;
import io.cairn.kernel.state.Tables;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LeaseRegistryTest {
  private final LeaseRegistry registry = new LeaseRegistry();
  private final List<Mutation> mutations = new ArrayList<>();

  @Test
  void grantedLeaseIsKnownAndStored() {
    registry.grant(-3, 60, 1, mutations);

    assertThat(registry.exists(-3)).isTrue();
    assertThat(registry.listLeases()).containsExactly(new Lease(-3, 60, 0, 1));
    Mutation.Put stored = (Mutation.Put) mutations.getFirst();
    assertThat(stored.table()).isEqualTo(Tables.LEASES);
    assertThat(LeaseRecord.decode(stored.key(), stored.value())).isEqualTo(new Lease(-3, 60, 0, 1));
  }

  @Test
  void grantOfAnIdInUseIsRefusedWithoutEffect() {
    registry.grant(5, 60, 1, mutations);

    assertThatThrownBy(() -> registry.grant(5, 90, 1, mutations))
        .isInstanceOfSatisfying(
            StoreException.class,
            refusal -> assertThat(refusal.reason()).isEqualTo(new Reason.LeaseExists()));
    assertThat(registry.listLeases()).containsExactly(new Lease(5, 60, 0, 1));
    assertThat(mutations).hasSize(1);
  }

  @Test
  void grantBeyondTheBoundIsRefused() {
    assertThatThrownBy(() -> registry.grant(5, 9_000_000_001L, 1, mutations))
        .isInstanceOfSatisfying(
            StoreException.class,
            refusal -> assertThat(refusal.reason()).isEqualTo(new Reason.LeaseTtlTooLarge()));
    assertThat(registry.grant(6, 9_000_000_000L, 1, mutations).ttlSeconds())
        .isEqualTo(9_000_000_000L);
  }

  @Test
  void revokedLeaseIsGone() {
    registry.grant(5, 60, 1, mutations);
    mutations.clear();

    registry.revoke(5, mutations);

    assertThat(mutations).singleElement().isInstanceOf(Mutation.Delete.class);
    assertThat(registry.exists(5)).isFalse();
  }

  @Test
  void revokeOfAnUnknownLeaseIsRefused() {
    assertThatThrownBy(() -> registry.revoke(5, mutations))
        .isInstanceOfSatisfying(
            StoreException.class,
            refusal -> assertThat(refusal.reason()).isEqualTo(new Reason.LeaseNotFound()));
    assertThat(mutations).isEmpty();
  }

  @Test
  void checkpointIsStoredAndIgnoredAfterRevoke() {
    registry.grant(5, 600, 1, mutations);
    mutations.clear();

    registry.checkpoint(5, 200, mutations);
    registry.checkpoint(6, 100, mutations);

    assertThat(registry.listLeases()).containsExactly(new Lease(5, 600, 200, 1));
    Mutation.Put stored = (Mutation.Put) mutations.getFirst();
    assertThat(LeaseRecord.decode(stored.key(), stored.value()))
        .isEqualTo(new Lease(5, 600, 200, 1));
    assertThat(mutations).hasSize(1);
  }
}
