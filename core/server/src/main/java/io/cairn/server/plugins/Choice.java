// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.plugins;

import io.cairn.spi.plugin.PluginDescriptor.Kind;

/**
 * The kinds of plugins that the operator selects by name, with an option such as {@code --backend}.
 */
public enum Choice {
  /** The storage backend. */
  BACKEND("backend", Kind.STORAGE, "storage backend"),
  /** The consensus engine. */
  CONSENSUS("consensus", Kind.CONSENSUS, "consensus engine"),
  /** The transport that serves the client URLs. */
  TRANSPORT("transport", Kind.TRANSPORT, "transport for etcd's API");

  private final String option;
  private final Kind kind;
  private final String noun;

  Choice(String option, Kind kind, String noun) {
    this.option = option;
    this.kind = kind;
    this.noun = noun;
  }

  /** The name of the option. */
  public String option() {
    return option;
  }

  Kind kind() {
    return kind;
  }

  /** The term that messages use for this kind of plugin, such as "storage backend". */
  public String noun() {
    return noun;
  }
}
