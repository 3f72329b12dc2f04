// SPDX-License-Identifier: Apache-2.0
package io.cairn.operations;

import io.cairn.archive.format.ArchiveKeys;
import io.cairn.spi.archive.ObjectStore;
import io.cairn.spi.plugin.Option;
import io.cairn.spi.plugin.PluginRegistry;
import io.cairn.spi.storage.StorageBackend;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The storage backends and other plugins of a distribution. */
@FunctionalInterface
public interface BackendSource {
  /**
   * Creates the backend with that name, or the default one if the name is empty.
   *
   * @param pluginsDir the directory of drop-in jars; if empty, the server's default
   * @throws ToolException if there is no such backend, or if a drop-in is invalid. For an unknown
   *     backend, the message lists the available names
   */
  StorageBackend require(String name, Optional<Path> pluginsDir) throws ToolException;

  /**
   * An installed plugin.
   *
   * @param isDefault whether the server uses this plugin by default
   */
  record Listed(PluginRegistry.Entry entry, List<Option> options, boolean isDefault) {}

  /**
   * Returns all plugins, sorted by kind and name.
   *
   * @throws ToolException if a drop-in is invalid
   */
  default List<Listed> plugins(Optional<Path> pluginsDir) throws ToolException {
    return List.of();
  }

  /**
   * Returns the plugins that read the log of a stopped member.
   *
   * @param consensus empty for the distribution's default engine
   * @throws ToolException if there is no such engine
   */
  default OfflineLog log(String consensus, Optional<Path> pluginsDir) throws ToolException {
    throw new ToolException("this distribution cannot read the log of a member");
  }

  /** An open archive. The caller closes the store. */
  record Archive(String url, ObjectStore store, ArchiveKeys keys) {}

  /**
   * Opens an archive. Its settings come from {@code flags} and from environment variables, which
   * have the same meaning as for the server.
   *
   * @throws ToolException if no archive is named, or an option is invalid
   */
  default Archive openArchive(List<String> flags, Optional<Path> pluginsDir) throws ToolException {
    throw new ToolException("this distribution cannot read archives");
  }
}
