// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import io.cairn.spi.storage.StorageBackend;
import java.util.Map;

/** Provides the backend to test. */
@FunctionalInterface
public interface StorageFixture {
  /**
   * Returns a new backend instance. The suite configures it as the server does, unless this method
   * has done so with {@link io.cairn.conformancetests.plugin.FixedSettings}.
   */
  StorageBackend backend();

  /** Values for the backend's options, by name, such as a small size for its files. */
  default Map<String, String> optionValues() {
    return Map.of();
  }
}
