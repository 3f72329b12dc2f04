// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.archive;

import io.cairn.spi.archive.ObjectStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** Opens the object stores to test. */
@FunctionalInterface
public interface ArchiveFixture {
  /**
   * Opens a store whose URL ends with {@code location}, which consists of letters, digits and
   * hyphens. The store is empty when a location is used for the first time.
   */
  ObjectStore open(String location) throws IOException;

  /**
   * Returns the directory in which the store at {@code location} keeps its objects, if it uses
   * local files. The kit then also simulates power cuts and disk faults.
   */
  default Optional<Path> findDirectory(String location) {
    return Optional.empty();
  }
}
