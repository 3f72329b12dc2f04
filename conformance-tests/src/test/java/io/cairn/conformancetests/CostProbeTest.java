// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.storage.StorageEngine;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CostProbeTest {
  /**
   * The model copies a table at each commit, adds up its entries for the size, and writes them all
   * at a barrier. The large store has more entries than in the kit, so that they outweigh the
   * processor time of a barrier's syncs on any machine.
   */
  @Test
  void namesOnlyTheOperationsThatVisitEveryEntry(@TempDir Path first, @TempDir Path second) {
    try (StorageEngine small = filled(first, CostProbe.FEW_ENTRIES);
        StorageEngine large = filled(second, 8 * CostProbe.MANY_ENTRIES)) {
      assertThat(CostProbe.costlier(small, large))
          .contains("size", "commit", "deletion", "range deletion", "barrier without a commit")
          .noneMatch(name -> name.matches("view|get.*|scan.*|stopReclaiming"));
    }
  }

  private static StorageEngine filled(Path directory, int entries) {
    return CostProbe.fill(
        new ModelBackend().open(StorageSuite.options(directory, StorageSuite.TABLES)), entries);
  }
}
