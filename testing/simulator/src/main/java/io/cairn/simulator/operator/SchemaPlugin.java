// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.operator;

import io.cairn.conformancetests.consensus.Surroundings;
import io.cairn.consensuspostgres.PostgresPlugin;
import io.cairn.consensuspostgres.engine.JournalConsensus;
import io.cairn.member.ConsensusSource;
import io.cairn.simulator.postgres.SimulatedDatabase;
import io.cairn.spi.consensus.ConsensusOptions;
import io.cairn.spi.consensus.SeedableLogPlugin;
import io.cairn.spi.consensus.SharedLogConsensus;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.plugin.Settings;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** The PostgreSQL plugin on a simulated database, whose look-ups respond at once. */
record SchemaPlugin(SimulatedDatabase schema, Rng rng) implements SeedableLogPlugin, PluginContext {
  private static final PostgresPlugin REAL = new PostgresPlugin();
  private static final int SEGMENT_BYTES_MIN = 2 << 10;

  ConsensusSource source(Surroundings around, boolean acceptsDataLoss) {
    JournalConsensus.Environment environment =
        new JournalConsensus.Environment(
            around.disk(),
            around.scheduler(),
            around.time(),
            around.rng(),
            around.events(),
            around.exit(),
            around.network());
    return new ConsensusSource(
        options ->
            new JournalConsensus(
                options,
                SEGMENT_BYTES_MIN,
                acceptsDataLoss,
                false,
                schema.connect(options.memberId(), around.scheduler().lane("postgres")),
                environment),
        REAL.stoppedMember(),
        Optional.of(new ConsensusSource.SharedLog(this, this, new CompletableFuture<>())));
  }

  @Override
  public PluginDescriptor descriptor() {
    return REAL.descriptor();
  }

  @Override
  public long openCluster(PluginContext context, CompletableFuture<?> stopRequested) {
    schema.create(rng.next() | 1, 0, 1, rng.next() | 1);
    return schema.findCluster().orElseThrow();
  }

  @Override
  public OptionalLong findCluster(PluginContext context, CompletableFuture<?> stopRequested) {
    return schema.findCluster();
  }

  @Override
  public Optional<Seen> findSeen(Disk disk) throws IOException {
    return REAL.findSeen(disk);
  }

  @Override
  public void detach(Disk disk, Seen seed) throws IOException {
    REAL.detach(disk, seed);
  }

  @Override
  public SharedLogConsensus create(PluginContext context, ConsensusOptions options) {
    throw new UnsupportedOperationException("the source creates the engine");
  }

  @Override
  public Settings settings() {
    throw new UnsupportedOperationException("a simulated process has no command line");
  }

  @Override
  public <T> List<T> all(Class<T> type) {
    return List.of();
  }
}
