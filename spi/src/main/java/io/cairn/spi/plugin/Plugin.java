// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.plugin;

import io.cairn.spi.environment.ThreadSafe;
import java.util.List;

/**
 * A part of a server that a distribution lists, or that an operator adds as a jar (P1-P9).
 *
 * <p>A plugin implements the subinterface of its {@linkplain PluginDescriptor.Kind kind}, which
 * creates the part itself.
 */
@ThreadSafe
public interface Plugin {
  /** The name, kind and capabilities of this plugin (P1). */
  PluginDescriptor descriptor();

  /** The options of this plugin (P7). */
  default List<Option> options() {
    return List.of();
  }

  /**
   * Checks the options before anything starts. The server calls this also for a plugin that is not
   * chosen, so an option that is not set must not be an error here.
   *
   * @throws IllegalArgumentException with a message for the operator that names the option
   */
  default void check(Settings settings) {}

  /**
   * Whether this plugin is the default if a distribution has several of its kind and only one can
   * run. A drop-in jar never changes the default.
   */
  default boolean isPreferred() {
    return false;
  }
}
