// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.postgres;

import io.cairn.conformancetests.consensus.SharedSurroundings;
import io.cairn.consensuspostgres.journal.Journal;
import io.cairn.consensuspostgres.journal.JournalContract;
import io.cairn.environment.SplitMixRng;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Rng;
import java.util.Set;

/** The model keeps the same rules as PostgreSQL. It runs without delays and faults here. */
final class SimulatedJournalTest extends JournalContract {
  private final Immediate immediate = new Immediate();
  private final SimulatedDatabase database = new SimulatedDatabase(immediate, Set.of());

  @Override
  protected Journal connect() {
    return database.connect(1, immediate);
  }

  @Override
  protected Journal connectToCopy() {
    return database.copy().connect(1, immediate);
  }

  private static final class Immediate implements SharedSurroundings, Lane {
    @Override
    public void after(long delayNanos, Runnable task) {
      task.run();
    }

    @Override
    public Rng newRng() {
      return new SplitMixRng(1);
    }

    @Override
    public boolean reaches(long member) {
      return true;
    }

    @Override
    public boolean hasFaults() {
      return false;
    }

    @Override
    public String name() {
      return "test";
    }

    @Override
    public void execute(Runnable task) {
      task.run();
    }
  }
}
