// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import io.cairn.spi.storage.StorageBackend;

/** Provides the backend to test. */
@FunctionalInterface
public interface StorageFixture {
  /**
   * Returns a new instance. The suite opens engines with it in directories that the suite cleans
   * up.
   */
  StorageBackend backend();
}
