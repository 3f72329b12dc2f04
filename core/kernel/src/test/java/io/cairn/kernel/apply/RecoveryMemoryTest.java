// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.cluster.AlarmRegistry;
import io.cairn.kernel.cluster.MemberRegistry;
import io.cairn.kernel.index.IndexView;
import io.cairn.kernel.index.KeyIndex;
import io.cairn.kernel.index.KeyRecord;
import io.cairn.kernel.lease.LeaseRegistry;
import io.cairn.kernel.records.RevisionKey;
import io.cairn.kernel.virtual.KernelWorld;
import io.cairn.spi.auth.AccessControl;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.PutRequest;
import io.cairn.virtualtime.NamedLane;
import java.util.Collections;
import org.junit.jupiter.api.Test;

/** A member must be able to start with the memory that it had while it ran. */
final class RecoveryMemoryTest {
  private static final int KEYS = 20;
  private static final int KEY_BYTES = 50_000;
  private static final int VERSIONS = 32;
  private static final long LIMIT = 2 << 20;

  /** Each of the 32 parts of the history contains every key. The keys total 1 MB. */
  @Test
  void keysWithManyVersionsAreLoadedWithinTheLimit() {
    try (KernelWorld world = new KernelWorld()) {
      for (int i = 0; i < KEYS * VERSIONS; i++) {
        world.done(world.kernel().kv().put(Caller.LOCAL, PutRequest.of(key(i), Bytes.EMPTY)));
      }
      world.time.passMillis(100);

      try (KeyIndex unlimited = new KeyIndex();
          KeyIndex limited = new KeyIndex(LIMIT);
          KeyIndex received = new KeyIndex(LIMIT)) {
        var _ = recovery(world, unlimited, 8).run((_, _) -> {});
        var _ = recovery(world, limited, 8).run((_, _) -> {});
        Recovery stepwise = recovery(world, received, 0);
        for (int revision = 2; revision < KEYS * VERSIONS; revision += KEYS) {
          stepwise.readAhead(RevisionKey.firstOf(revision), Long.MAX_VALUE, (_, _) -> {});
        }
        var _ = stepwise.run((_, _) -> {});

        assertThat(unlimited.reservedBytes()).isGreaterThan(10 * LIMIT);
        assertThat(limited.reservedBytes()).isLessThanOrEqualTo(3 * LIMIT);
        assertThat(received.reservedBytes()).isLessThanOrEqualTo(3 * LIMIT);
        assertHoldsEveryVersion(limited);
        assertHoldsEveryVersion(received);
      }
    }
  }

  private static void assertHoldsEveryVersion(KeyIndex index) {
    try (IndexView view = index.view()) {
      for (int i = 0; i < KEYS * VERSIONS; i++) {
        assertThat(view.get(key(i), 2 + i))
            .isEqualTo(new KeyRecord(2 + i % KEYS, 2 + i, 0, 1 + i / KEYS));
      }
    }
  }

  private static Bytes key(int put) {
    return Bytes.utf8(put % KEYS + "k".repeat(KEY_BYTES));
  }

  private static Recovery recovery(KernelWorld world, KeyIndex index, int lanes) {
    return new Recovery(
        world.engine(),
        index,
        new ReplicatedState.Registries(
            new LeaseRegistry(), new MemberRegistry(), new AlarmRegistry(), AccessControl.open()),
        Collections.nCopies(lanes, NamedLane.direct("inline")));
  }
}
