// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.consensus;

import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.ConsensusOptions;
import java.util.List;

/** Provides the engine to test. */
@FunctionalInterface
public interface ConsensusFixture {
  /** The capability to run clusters of several members and to change their membership. */
  String REPLICATION = "replication";

  /**
   * A capability that means that all members share one external log. The kit then does not expect a
   * log on a member's disk. A fixture with this capability overrides {@link #forCluster}.
   */
  String SHARED_LOG = "shared-log";

  /**
   * Creates a member without starting it. The member must use only the resources in {@code
   * surroundings}. It should retain at most a few hundred log entries for lagging peers. The tests
   * of C13 to C15 rely on this limit to force a snapshot transfer after an outage.
   */
  Consensus member(ConsensusOptions options, Surroundings surroundings);

  /**
   * The capabilities of the engine. Without {@link #REPLICATION} the kit runs only clusters of one
   * member, and reports the rules about several members as not applicable.
   */
  default List<String> capabilities() {
    return List.of(REPLICATION);
  }

  /**
   * Returns the fixture that creates the members of one new cluster. An engine with a {@link
   * #SHARED_LOG} creates that log here.
   */
  default ConsensusFixture forCluster(SharedSurroundings surroundings) {
    return this;
  }
}
