// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli;

import io.cairn.spi.storage.StorageBackend;
import java.nio.file.Path;
import java.util.Optional;

/** The storage backends of a distribution. */
@FunctionalInterface
public interface BackendSource {
  /**
   * Creates the backend with that name.
   *
   * @param pluginsDir the directory of drop-in jars; if empty, the server's default
   * @throws ToolException if there is no such backend, with the available names, or if a drop-in is
   *     invalid
   */
  StorageBackend require(String name, Optional<Path> pluginsDir) throws ToolException;
}
