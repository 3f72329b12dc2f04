// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution;

import io.cairn.server.plugins.Plugins;
import io.cairn.spi.plugin.Plugin;
import java.util.List;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The set of plugins from which a server is built.
 *
 * <p>A distribution names its implementation in {@code
 * META-INF/services/io.cairn.distribution.Distribution}. The server, {@code cairnutl} and {@link
 * EmbeddedServer} then use that implementation.
 */
@FunctionalInterface
public interface Distribution {
  /** The plugins, usually from a Dagger component that lists their modules. */
  Set<Plugin> plugins();

  /**
   * The plugins that a member uses if {@code --backend}, {@code --consensus} or {@code --transport}
   * is not given. Each entry is the name of a plugin, or the artifact id of its jar. The first that
   * fits an option counts. If none fits, the default is the only candidate, or the {@linkplain
   * Plugin#isPreferred preferred} one.
   */
  default List<String> defaults() {
    return List.of();
  }

  /**
   * Returns the first distribution on the class path. If there is none, returns a distribution made
   * of all the plugins found on the class path.
   */
  static Distribution installed() {
    ClassLoader classes = Distribution.class.getClassLoader();
    return ServiceLoader.load(Distribution.class, classes)
        .findFirst()
        .orElse(() -> Set.copyOf(Plugins.find(classes)));
  }

  /** Returns a distribution that has this distribution's plugins plus {@code more}. */
  default Distribution with(Plugin... more) {
    Distribution base = this;
    return new Distribution() {
      @Override
      public Set<Plugin> plugins() {
        return Stream.concat(base.plugins().stream(), Stream.of(more)).collect(Collectors.toSet());
      }

      @Override
      public List<String> defaults() {
        return base.defaults();
      }
    };
  }
}
