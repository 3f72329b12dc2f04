// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution;

import io.cairn.spi.storage.StorageBackend;
import jakarta.inject.Inject;
import jakarta.inject.Provider;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The available storage backends: those of the distribution, and drop-ins. */
final class Backends {
  private final Map<String, Provider<StorageBackend>> builtIn;
  private final Set<PluginLoader> pluginLoader;

  @Inject
  Backends(Map<String, Provider<StorageBackend>> builtIn, Set<PluginLoader> pluginLoader) {
    this.builtIn = builtIn;
    this.pluginLoader = pluginLoader;
  }

  /**
   * Returns the backend with this name. No other built-in backend is created. All drop-ins are
   * checked, so that an invalid one is reported before it is first needed.
   *
   * @throws StartException if there is no such backend, or if a drop-in is invalid
   */
  StorageBackend require(String name) throws StartException {
    Map<String, Provider<StorageBackend>> all = new TreeMap<>(builtIn);
    for (PluginLoader each : pluginLoader) {
      for (Map.Entry<String, StorageBackend> dropIn : each.load().entrySet()) {
        if (all.putIfAbsent(dropIn.getKey(), dropIn::getValue) != null) {
          throw new StartException(
              "there is a storage backend '%s' already; take the plugin of that name away"
                  .formatted(dropIn.getKey()));
        }
      }
    }
    Provider<StorageBackend> backend = all.get(name);
    if (backend == null) {
      throw new StartException(
          "no storage backend '%s'; there are %s".formatted(name, all.keySet()));
    }
    return backend.get();
  }
}
