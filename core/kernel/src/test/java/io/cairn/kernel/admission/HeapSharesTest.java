// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.memory.ClientMemory;
import io.cairn.virtualtime.VirtualLog;
import org.junit.jupiter.api.Test;

final class HeapSharesTest {
  private static final int MIB = 1 << 20;

  private final ClientMemory clients = new ClientMemory(4 * MIB, () -> 0, VirtualLog.SILENT);

  private final HeapShares shares = new HeapShares(clients);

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
}
