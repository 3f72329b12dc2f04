// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.records.ValueCache;
import io.cairn.spi.memory.ClientMemory;
import io.cairn.spi.store.Bytes;
import io.cairn.virtualtime.VirtualLog;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class HeapSharesTest {
  private static final int MIB = 1 << 20;

  private final ClientMemory clients = new ClientMemory(4 * MIB, () -> 0, VirtualLog.SILENT);
  private final ValueCache cache = new ValueCache(4 * MIB);
  private final HeapShares shares = new HeapShares(clients, cache);

  @AfterEach
  void close() {
    cache.close();
  }

  @Test
  void limitOfClientsFallsOnlyWhenTheStateIsLargeAndRecoversWithIt() {
    shares.stateChanged(0, 2 * MIB);
    assertThat(clients.capacity()).isEqualTo(4 * MIB);

    shares.stateChanged(MIB / MemoryAdmission.LEASE_BYTES + 1, 2 * MIB);
    assertThat(clients.capacity()).isEqualTo(3 * MIB);

    shares.stateChanged(1_000_000, 0);
    assertThat(clients.capacity()).isEqualTo(MIB);

    shares.stateChanged(0, 0);
    assertThat(clients.capacity()).isEqualTo(4 * MIB);
  }

  @Test
  void cacheGivesWayToStateAndClients() {
    for (int revision = 0; revision < 5_000; revision++) {
      cache.insert(revision, 0, Bytes.of(new byte[1_000]));
    }
    assertThat(cache.bytes()).isGreaterThan(3 * MIB);

    shares.stateChanged(0, MIB);
    assertThat(cache.bytes()).isBetween(2L * MIB, 3L * MIB);

    clients.open("client", MIB, () -> {}).newCharge().add(1);
    assertThat(cache.bytes()).isBetween((long) MIB, 2L * MIB);
  }
}
