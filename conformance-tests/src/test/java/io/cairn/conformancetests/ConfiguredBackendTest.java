// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.conformancetests.plugin.FixedSettings;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.storage.StorageBackend;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ConfiguredBackendTest {
  private static final Map<String, String> PAGES = Map.of("tuned-page-bytes", "4096");

  @Test
  void bareBackendGetsItsDefaults() {
    assertThat(ConfiguredBackend.of(TunedBackend::new).backend()).isEqualTo(new TunedBackend(512));
  }

  @Test
  void fixtureGivesOptions() {
    StorageFixture fixture =
        new StorageFixture() {
          @Override
          public StorageBackend backend() {
            return new TunedBackend();
          }

          @Override
          public Map<String, String> optionValues() {
            return PAGES;
          }
        };

    assertThat(ConfiguredBackend.of(fixture))
        .isEqualTo(new ConfiguredBackend(TunedBackend.class, new TunedBackend(4096), PAGES));
  }

  @Test
  void backendThatTheFixtureHasConfiguredKeepsItsOptions() {
    var plugin = new TunedBackend();
    StorageFixture fixture =
        () -> plugin.configure(PluginContext.of(FixedSettings.of(plugin, PAGES)));

    assertThat(ConfiguredBackend.of(fixture))
        .isEqualTo(new ConfiguredBackend(TunedBackend.class, new TunedBackend(4096), PAGES));
  }
}
