// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.storage.StorageEngine;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CostProbeTest {
  /** The model copies a table at each commit and adds up its entries for the size. */
  @Test
  void namesOnlyTheOperationsThatVisitEveryEntry(@TempDir Path first, @TempDir Path second) {
    try (StorageEngine small = filled(first, CostProbe.FEW_ENTRIES);
        StorageEngine large = filled(second, CostProbe.MANY_ENTRIES)) {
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
