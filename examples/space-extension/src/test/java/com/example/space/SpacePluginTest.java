// SPDX-License-Identifier: Apache-2.0
package com.example.space;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.plugin.HealthCheck;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SpacePluginTest {
  @Test
  void warnsOnlyBelowTheMinimum(@TempDir Path directory) {
    assertThat(new SpacePlugin.FreeSpace(directory, 1).problems()).isEmpty();
    assertThat(new SpacePlugin.FreeSpace(directory, Long.MAX_VALUE).problems())
        .extracting(HealthCheck.Problem::severity)
        .containsExactly(HealthCheck.Severity.WARNING);
  }
}
