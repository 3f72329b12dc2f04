// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.consensusraft.fakes.ManualLane;
import io.cairn.consensusraft.log.LogOpening.Opened;
import io.cairn.consensusraft.wal.WalOptions;
import io.cairn.spi.consensus.AppliedPoint;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.consensus.ConfigurationChange.Kind;
import io.cairn.spi.consensus.ConsensusOptions;
import io.cairn.spi.store.Bytes;
import io.cairn.virtualtime.VirtualDisk;
import io.cairn.virtualtime.VirtualLog;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LogOpeningTest {
  private final VirtualDisk disk = new VirtualDisk();

  private Opened open() {
    ConsensusOptions options =
        new ConsensusOptions(
            7,
            1,
            1,
            1,
            List.of(new ConfigurationChange(Kind.ADD_VOTER, 1, Bytes.EMPTY)),
            100,
            1000,
            false,
            7000,
            1 << 20,
            100,
            0,
            false,
            true);
    return LogOpening.open(
        options,
        new WalOptions("wal", 16384, 2),
        disk,
        new ManualLane(),
        VirtualLog.SILENT,
        AppliedPoint.ZERO,
        0,
        Long.MAX_VALUE,
        List.of());
  }

  /** The log is open as long as the member runs, and the core drops entries that it has applied. */
  @Test
  void entriesReadAtStartAreNotKept() throws IOException {
    open().wal().close();

    Opened again = open();

    assertThat(again.recovered().entries()).hasSize(1);
    assertThat(again.wal().recovered().entries()).isEmpty();
    assertThat(again.wal().recovered().lastIndex()).isEqualTo(1);
  }
}
