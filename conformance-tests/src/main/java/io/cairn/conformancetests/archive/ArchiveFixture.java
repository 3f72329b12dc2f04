// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.archive;

import io.cairn.spi.archive.ObjectStore;
import java.io.IOException;

/** Opens the object stores to test. */
@FunctionalInterface
public interface ArchiveFixture {
  /**
   * Opens a store whose URL ends with {@code location}, which consists of letters, digits and
   * hyphens. The store is empty when a location is used for the first time.
   */
  ObjectStore open(String location) throws IOException;
}
