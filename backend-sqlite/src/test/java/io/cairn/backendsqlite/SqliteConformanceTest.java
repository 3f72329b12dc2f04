// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendsqlite;

import io.cairn.conformancetests.StorageConformance;
import io.cairn.conformancetests.StorageFixture;
import io.cairn.conformancetests.disk.Fault;
import io.cairn.conformancetests.explore.Steps;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class SqliteConformanceTest extends StorageConformance {
  @Override
  protected StorageFixture fixture() {
    return SqliteBackend::new;
  }

  /** SQLite ignores a failed sync of the directory, and continues after a failed checkpoint. */
  @Test
  @Tag("slow")
  void noFailedSyncIsForgotten() {
    explorer()
        .replayWithFault(
            Fault.FAILED_SYNC,
            Steps.commit(Steps.put(Steps.A, "01", Steps.noise(1, 0))),
            Steps.reclaim(),
            Steps.barrier(),
            Steps.reopen(1),
            Steps.commit(Steps.put(Steps.A, "02", Steps.noise(1, 0))),
            Steps.barrier());
  }
}
