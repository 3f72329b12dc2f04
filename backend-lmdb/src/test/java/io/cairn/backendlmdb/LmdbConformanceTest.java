// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendlmdb;

import static org.assertj.core.api.Assertions.assertThatCode;

import io.cairn.conformancetests.StorageConformance;
import io.cairn.conformancetests.StorageFixture;
import io.cairn.conformancetests.explore.Steps;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class LmdbConformanceTest extends StorageConformance {
  @Override
  protected StorageFixture fixture() {
    return LmdbBackend::new;
  }

  @Test
  @Tag("slow")
  void dataFileThatCannotBeExaminedIsNotReplaced() {
    assertThatCode(() ->
            explorer()
                .replayWithOtherCalls(
                    Steps.commit(Steps.put(Steps.A, "61", Steps.noise(3, 0))), Steps.barrier()))
        .doesNotThrowAnyException();
  }
}
