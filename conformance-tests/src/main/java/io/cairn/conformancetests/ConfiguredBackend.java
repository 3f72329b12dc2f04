// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import io.cairn.conformancetests.internal.UsedOptions;
import io.cairn.conformancetests.plugin.FixedSettings;
import io.cairn.spi.storage.StorageBackend;
import java.util.Map;

/**
 * A backend as a member runs it.
 *
 * @param type the class of the plugin, which {@code configure} need not return
 * @param given the options that a child process needs
 */
record ConfiguredBackend(Class<?> type, StorageBackend backend, Map<String, String> given) {
  static ConfiguredBackend of(StorageFixture fixture) {
    try (UsedOptions used = UsedOptions.record()) {
      StorageBackend plugin = fixture.backend();
      StorageBackend backend =
          used.hasPlugin()
              ? plugin
              : plugin.configure(FixedSettings.context(plugin, fixture.optionValues()));
      return new ConfiguredBackend(plugin.getClass(), backend, used.given());
    }
  }
}
