// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.postgres;

import io.cairn.conformancetests.consensus.ConsensusFixture;
import io.cairn.conformancetests.consensus.SharedSurroundings;
import io.cairn.conformancetests.consensus.Surroundings;
import io.cairn.consensuspostgres.engine.JournalConsensus;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.ConsensusOptions;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The PostgreSQL consensus engine on a simulated database. The log segments are deliberately short,
 * so old entries are dropped early. A member that has been down then needs a snapshot to catch up.
 */
public final class SimulatedPostgres implements ConsensusFixture {
  private static final int SEGMENT_BYTES_MIN = 16 << 10;

  private final Set<SimulatedDatabase.Bug> bugs;

  /**
   * Creates the fixture without planted bugs. The conformance kit and the simulator call this
   * constructor.
   */
  public SimulatedPostgres() {
    this(EnumSet.noneOf(SimulatedDatabase.Bug.class));
  }

  SimulatedPostgres(Set<SimulatedDatabase.Bug> bugs) {
    this.bugs = bugs;
  }

  @Override
  public List<String> capabilities() {
    return List.of(REPLICATION, SHARED_LOG);
  }

  @Override
  public Consensus member(ConsensusOptions options, Surroundings surroundings) {
    throw new IllegalStateException(
        "call forCluster first: it creates the database that the members share");
  }

  @Override
  public ConsensusFixture forCluster(SharedSurroundings shared) {
    SimulatedDatabase database = new SimulatedDatabase(shared, bugs);
    Map<Long, Long> firstStarts = new HashMap<>();
    return (options, around) -> {
      database.create(options.clusterId(), 0, 1, 1);
      // After an unfinished first start, a real member takes a new id. Here it keeps its id, so its
      // boot counter must go on.
      long repeated =
          firstStarts.merge(options.memberId(), options.boot() == 1 ? 1L : 0L, Long::sum) - 1;
      return new JournalConsensus(
          withBoot(options, options.boot() + Math.max(0, repeated)),
          SEGMENT_BYTES_MIN,
          database.connect(options.memberId(), around.scheduler().lane("postgres")),
          new JournalConsensus.Environment(
              around.disk(),
              around.scheduler(),
              around.time(),
              around.rng(),
              around.events(),
              around.exit(),
              around.network()));
    };
  }

  private static ConsensusOptions withBoot(ConsensusOptions options, long boot) {
    return new ConsensusOptions(
        options.clusterId(),
        options.memberId(),
        options.incarnation(),
        boot,
        options.bootstrap(),
        options.heartbeatMillis(),
        options.electionMillis(),
        options.preVote(),
        options.requestTimeoutMillis(),
        options.waitingBytesMax(),
        options.waitingProposalsMax(),
        options.snapshotBytesPerSecondMax(),
        options.forceNewCluster(),
        options.initialElectionTickAdvance());
  }
}
