// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import io.cairn.spi.storage.StorageBackend;

/** Provides the backend to test. */
@FunctionalInterface
public interface StorageFixture {
  /**
   * Returns a new backend instance. The suite uses it to open engines, and cleans up their
   * directories afterwards.
   */
  StorageBackend backend();
}
