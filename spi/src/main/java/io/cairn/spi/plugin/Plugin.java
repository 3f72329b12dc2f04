// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.plugin;

import io.cairn.spi.environment.ThreadSafe;
import java.util.List;

/**
 * Provides a server component. A plugin is either built into a distribution or added by an operator
 * as a jar (P1-P10).
 *
 * <p>A plugin implements the subinterface of its {@linkplain PluginDescriptor.Kind kind}. That
 * subinterface has the method that creates the component.
 */
@ThreadSafe
public interface Plugin {
  /**
   * The capability by which a plugin of the kind {@code AUTH}, {@code TLS} or {@code NETWORK} takes
   * the place of the distribution's own. Without it, a second plugin of such a kind is refused.
   */
  String REPLACES_BUILT_IN = "replaces-built-in";

  /** The name, kind and capabilities of this plugin (P1). */
  PluginDescriptor descriptor();

  /** The options of this plugin (P7). */
  default List<Option> options() {
    return List.of();
  }

  /**
   * Checks the options before anything starts. The server calls this even if the plugin is not
   * selected, so the check must accept unset options.
   *
   * @throws IllegalArgumentException with a message for the operator that names the option
   */
  default void check(Settings settings) {}

  /**
   * Whether this plugin is the default of its kind. This matters if a distribution has several
   * plugins of a kind and only one can run. A drop-in jar never changes the default.
   */
  default boolean isPreferred() {
    return false;
  }
}
