// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.postgres;

import io.cairn.conformancetests.consensus.SharedSurroundings;
import io.cairn.consensuspostgres.journal.Journal;
import io.cairn.consensuspostgres.journal.JournalException;
import io.cairn.consensuspostgres.journal.Request;
import io.cairn.consensuspostgres.journal.Response;
import io.cairn.consensuspostgres.journal.StoredSnapshot;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.store.Bytes;
import java.util.EnumSet;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A primary with a synchronous standby.
 *
 * <p>While faults are enabled, the following can happen: requests and responses are lost,
 * transactions commit after their caller has given up, waits for the standby are cancelled, and the
 * standby takes over. The deposed primary continues to run the statements of connected members, but
 * cannot confirm a commit.
 */
@OnLane("simulation")
public final class SimulatedDatabase {
  private static final int LATENCY_NANOS = 1_000_000;
  private static final int TIMEOUT_NANOS = 150_000_000;

  /**
   * Bugs that can be planted in the journal. The kit and the simulator must detect each of them.
   */
  enum Bug {
    /** A delayed request takes effect after a newer request, which violates J4. */
    NO_FENCE,
    /**
     * A request without a batch runs as a read-only transaction, so a deposed primary can still
     * respond to it. This violates J2.
     */
    READS_DO_NOT_WRITE,
    /**
     * A commit counts as confirmed even if its wait for the standby was cancelled. This violates
     * J2.
     */
    WARNINGS_ARE_IGNORED
  }

  private enum Fate {
    CONFIRMED,
    REQUEST_LOST,
    RESPONSE_LOST,
    LATE,
    WAIT_CANCELLED,
    FAIL_OVER
  }

  private final SharedSurroundings surroundings;
  private final Set<Bug> bugs;
  private final Rng rng;

  private @Nullable JournalTables primary;

  /** The standby's tables while it lags behind the primary; null while it is up to date. */
  private @Nullable JournalTables standby;

  /** Creates a database without a journal. */
  public SimulatedDatabase(SharedSurroundings surroundings) {
    this(surroundings, EnumSet.noneOf(Bug.class));
  }

  SimulatedDatabase(SharedSurroundings surroundings, Set<Bug> bugs) {
    this.surroundings = surroundings;
    this.bugs = bugs;
    this.rng = surroundings.newRng();
  }

  /**
   * Opens the journal for one process. The journal's asynchronous calls complete on {@code lane}.
   */
  public Journal connect(long member, Lane lane) {
    return new Client(member, lane);
  }

  /** Creates the journal immediately, unless it exists. */
  public void create(long cluster, long index, long term, long epoch) {
    if (primary == null) {
      primary = new JournalTables(cluster, index, term, epoch, rng.split("ids"));
    }
  }

  /** Returns another database with the same contents, as a dump or a clone has them. */
  public SimulatedDatabase copy() {
    SimulatedDatabase copy = new SimulatedDatabase(surroundings, bugs);
    copy.primary = primary().copy();
    return copy;
  }

  /** Replaces the contents with those of {@code dump}. */
  public void turnBackTo(SimulatedDatabase dump) {
    standby = dump.primary().copy();
    failOver();
  }

  /** The cluster of the journal, if there is one. */
  public OptionalLong findCluster() {
    return primary == null ? OptionalLong.empty() : OptionalLong.of(primary.cluster());
  }

  private JournalTables primary() {
    return Objects.requireNonNull(primary);
  }

  private Fate drawFate() {
    int die = surroundings.hasFaults() ? rng.below(80) : Integer.MAX_VALUE;
    return die < Fate.values().length ? Fate.values()[die] : Fate.CONFIRMED;
  }

  private void failOver() {
    primary = standby != null ? standby : primary().copy();
    standby = null;
  }

  private final class Client implements Journal {
    private final long member;
    private final Lane lane;

    /** The server that this connection uses. It changes only after a failure. */
    private @Nullable JournalTables server = primary;

    Client(long member, Lane lane) {
      this.member = member;
      this.lane = lane;
    }

    @Override
    public String location() {
      return "the simulated database";
    }

    @Override
    public CompletionStage<Long> create(long cluster, long index, long term, long epoch) {
      SimulatedDatabase.this.create(cluster, index, term, epoch);
      return call(true, JournalTables::cluster);
    }

    @Override
    public CompletionStage<OptionalLong> findCluster() {
      return primary == null
          ? CompletableFuture.completedStage(OptionalLong.empty())
          : call(false, tables -> OptionalLong.of(tables.cluster()));
    }

    @Override
    public CompletionStage<Response> exchange(Request request) {
      boolean writes = request.append() != null || !bugs.contains(Bug.READS_DO_NOT_WRITE);
      return call(writes, tables -> tables.exchange(request, !bugs.contains(Bug.NO_FENCE)));
    }

    @Override
    public CompletionStage<Void> rotate() {
      return perform(JournalTables::rotate);
    }

    @Override
    public CompletionStage<Void> trim() {
      return perform(JournalTables::trim);
    }

    @Override
    public CompletionStage<Void> beginSnapshot(long id) {
      return perform(tables -> tables.beginSnapshot(id));
    }

    @Override
    public CompletionStage<Void> writeChunk(long id, int number, Bytes data) {
      return perform(tables -> tables.writeChunk(id, number, data));
    }

    @Override
    public CompletionStage<Void> completeSnapshot(StoredSnapshot snapshot, long epoch) {
      return perform(tables -> tables.completeSnapshot(snapshot, epoch));
    }

    @Override
    public CompletionStage<Void> distrustSnapshot() {
      return perform(JournalTables::distrustSnapshot);
    }

    @Override
    public CompletionStage<Bytes> readChunk(long id, int number) {
      return call(false, tables -> tables.readChunk(id, number));
    }

    @Override
    public void close() {}

    private CompletionStage<Void> perform(Consumer<JournalTables> statement) {
      Function<JournalTables, Boolean> run =
          tables -> {
            statement.accept(tables);
            return true;
          };
      return call(true, run).thenRun(() -> {});
    }

    private <T> CompletionStage<T> call(boolean writes, Function<JournalTables, T> statement) {
      CompletableFuture<T> result = new CompletableFuture<>();
      JournalTables target = server != null ? server : primary;
      if (target == null) {
        fail(result);
        return result;
      }
      Fate fate = surroundings.reaches(member) ? drawFate() : Fate.REQUEST_LOST;
      if (fate == Fate.REQUEST_LOST || fate == Fate.LATE) {
        fail(result);
      }
      if (fate != Fate.REQUEST_LOST) {
        surroundings.after(
            rng.below(fate == Fate.LATE ? 3 * TIMEOUT_NANOS : LATENCY_NANOS),
            () -> run(target, fate, writes, statement, result));
      }
      return result;
    }

    private <T> void run(
        JournalTables target,
        Fate fate,
        boolean writes,
        Function<JournalTables, T> statement,
        CompletableFuture<T> result) {
      boolean isPrimary = target.equals(primary);
      boolean isCancelled = fate == Fate.WAIT_CANCELLED || fate == Fate.FAIL_OVER;
      if (isPrimary && writes) {
        // A confirmed commit brings the standby up to date, so set the field to null. If the wait
        // for the standby is cancelled, the standby misses this write and keeps its earlier tables.
        standby = !isCancelled ? null : standby != null ? standby : target.copy();
      }
      T response;
      try {
        response = statement.apply(target);
      } catch (JournalException _) {
        fail(result);
        return;
      }
      if (isPrimary && fate == Fate.FAIL_OVER) {
        failOver();
      }
      boolean isConfirmed =
          switch (fate) {
            case CONFIRMED -> isPrimary || !writes;
            case WAIT_CANCELLED, FAIL_OVER -> bugs.contains(Bug.WARNINGS_ARE_IGNORED);
            case REQUEST_LOST, RESPONSE_LOST, LATE -> false;
          };
      if (isConfirmed) {
        surroundings.after(
            rng.below(LATENCY_NANOS), () -> lane.execute(() -> result.complete(response)));
      } else if (fate != Fate.LATE) {
        fail(result);
      }
    }

    private void fail(CompletableFuture<?> result) {
      surroundings.after(
          rng.below(TIMEOUT_NANOS),
          () -> {
            server = primary;
            lane.execute(
                () -> result.completeExceptionally(new JournalException("no confirmation")));
          });
    }
  }
}
