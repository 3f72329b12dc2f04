// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.core;

import java.util.List;

/** Configurations and initial states for tests. */
public final class CoreStates {
  private CoreStates() {}

  /** A configuration of unbound voters. */
  public static Configuration votersOf(long... ids) {
    Configuration configuration = Configuration.EMPTY;
    for (long id : ids) {
      configuration = configuration.with(new Configuration.Member(id, false, 0));
    }
    return configuration;
  }

  /** The state of a member with an empty log. */
  public static Recovered freshMember(long self, Configuration configuration) {
    return new Recovered(self, 0, HardState.INITIAL, configuration, 0, 0, 0, List.of());
  }
}
