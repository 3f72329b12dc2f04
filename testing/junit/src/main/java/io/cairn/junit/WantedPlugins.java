// SPDX-License-Identifier: Apache-2.0
package io.cairn.junit;

import io.cairn.spi.plugin.Plugin;
import java.util.List;
import java.util.Optional;
import org.junit.platform.commons.support.ReflectionSupport;

/** The plugins that a test has asked for. This class needs no class of the server. */
record WantedPlugins(List<Class<? extends Plugin>> types, List<String> options) {
  static final WantedPlugins NONE = new WantedPlugins(List.of(), List.of());

  /** Creates the plugins' parts for one run of a member. */
  Optional<LoadedPlugins> load(List<Object> services) {
    if (equals(NONE)) {
      return Optional.empty();
    }
    if (WantedPlugins.class.getResource("/io/cairn/server/Server.class") == null) {
      throw new IllegalStateException(
          "a store with plugins needs the dependency io.cairn:cairn-server");
    }
    return Optional.of(
        new LoadedPlugins(types.stream().map(WantedPlugins::create).toList(), options, services));
  }

  private static Plugin create(Class<? extends Plugin> type) {
    return ReflectionSupport.newInstance(type);
  }
}
