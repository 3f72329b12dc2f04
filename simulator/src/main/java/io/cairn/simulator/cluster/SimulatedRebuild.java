// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.cluster;

import io.cairn.kernel.Kernel;
import io.cairn.kernel.directory.EngineDirectories;
import io.cairn.kernel.directory.EngineHome;
import io.cairn.kernel.directory.Repairs;
import io.cairn.kernel.repair.EngineRebuild;
import io.cairn.kernel.state.Tables;
import io.cairn.simulator.environment.MemberLife;
import io.cairn.simulator.environment.MemberStopped;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Damages the storage engine of one member, and rebuilds it as a server does. */
@OnLane("simulation")
final class SimulatedRebuild {
  private static final long SCRUB_NANOS = 1_000_000_000;
  private static final int RESTART_NANOS_MAX = 50_000_000;

  /**
   * After the last part of a snapshot arrives, an injected power failure occurs within this many
   * disk operations.
   */
  private static final int OPERATIONS_MAX = 24;

  private final SimulatedCluster cluster;
  private final SimulatedMember member;
  private final SimulatedDirectory directory;
  private final Rng rng;

  // The following fields belong to the member's latest process.
  private @Nullable EngineDirectories engines;
  private @Nullable EngineRebuild rebuild;
  private boolean isPossible;
  private boolean hasFoundDamage;
  private boolean isScrubbing;

  /** Whether the engine was ever damaged. From then on, the member scans its engine for damage. */
  private boolean wasSpoiled;

  private boolean areFaultsOver;

  /** The damage that the engine may still have. */
  private @Nullable Damage damage;

  /** The damage in the saved copy of the data directory. */
  private @Nullable Damage damageInCopy;

  /**
   * Injected damage.
   *
   * @param directory the directory of the damaged engine
   * @param record the damaged record; null if the engine was deleted
   */
  private record Damage(String directory, Mutation.@Nullable Put record) {}

  SimulatedRebuild(
      SimulatedCluster cluster, SimulatedMember member, SimulatedDirectory directory, Rng rng) {
    this.cluster = cluster;
    this.member = member;
    this.directory = directory;
    this.rng = rng;
  }

  /**
   * Damages the member's engine. If the member is up, this flips a bit in a record; otherwise it
   * deletes the engine.
   */
  boolean spoil(int perMille) {
    if (engines == null || !isPossible) {
      return false;
    }
    String current = engines.current();
    if (!member.isUp()) {
      directory.deleteEngine(current);
      damage = new Damage(current, null);
    } else if (!flipBit(current, perMille)) {
      return false;
    }
    wasSpoiled = true;
    if (member.isUp()) {
      scrub(member.kernel());
    }
    return true;
  }

  private boolean flipBit(String current, int perMille) {
    StorageEngine engine = directory.openedEngine(current);
    List<Mutation.Put> records = records(engine);
    if (records.isEmpty()) {
      return false;
    }
    Mutation.Put chosen = records.get(records.size() * perMille / 1000);
    byte[] value = chosen.value().toByteArray();
    value[perMille % value.length] ^= 1;
    Mutation.Put damaged = new Mutation.Put(Tables.REVISIONS, chosen.key(), Bytes.of(value));
    engine.commit(List.of(damaged));
    damage = new Damage(current, damaged);
    return true;
  }

  private static List<Mutation.Put> records(StorageEngine engine) {
    List<Mutation.Put> records = new ArrayList<>();
    try (StorageView view = engine.view();
        Cursor cursor = view.scan(Tables.REVISIONS, Bytes.EMPTY, Bytes.EMPTY)) {
      while (cursor.next()) {
        records.add(new Mutation.Put(Tables.REVISIONS, cursor.key(), cursor.value()));
      }
    }
    return records;
  }

  /**
   * Whether the engine has been damaged. The member does not necessarily need a rebuild, because
   * compaction may have removed the damaged record.
   */
  boolean isSpoiled() {
    return damage != null;
  }

  /** Called when a copy of the data directory is saved. */
  void copied() {
    damageInCopy = damage;
  }

  /** Called when the data directory is replaced by its copy. */
  void rolledBack() {
    damage = damageInCopy;
  }

  /**
   * Whether the running member has found damage in its engine, or the engine still contains the
   * damaged record.
   */
  boolean isDue() {
    return hasFoundDamage
        || (damage != null
            && engines != null
            && records(directory.openedEngine(engines.current())).contains(damage.record()));
  }

  /** Stops cutting the power during rebuilds. */
  void endFaults() {
    areFaultsOver = true;
  }

  /**
   * Called before the engine is opened. Returns true if the process will fetch a snapshot instead
   * of opening the engine.
   */
  boolean fetches(
      MemberLife life, EngineDirectories found, Consensus consensus, PeerNetwork network)
      throws IOException {
    Repairs repairs = new Repairs(directory.disk(), life, life, 0);
    repairs.load();
    EngineRebuild own = new EngineRebuild(directory.disk(), repairs, life);
    rebuild = own;
    isPossible = EngineRebuild.isPossibleWith(consensus);
    hasFoundDamage = false;
    isScrubbing = false;
    engines = null; // The engine in use is unknown if the next step fails.
    boolean isDue = own.isDue(found, consensus, isPossible);
    engines = found;
    if (!isDue) {
      return false;
    }
    EngineRebuild.Parts parts =
        new EngineRebuild.Parts(
            new Interrupted(found),
            consensus,
            network,
            life,
            SimulatedCluster.CLUSTER_ID,
            Long.MAX_VALUE);
    var _ =
        own.fetch(parts)
            .installed()
            .whenComplete((_, failure) -> {
              // A failure is not a bug: the simulated network may have dropped every request to the
              // leader.
              cluster.reached().count(failure == null ? "engines rebuilt" : "fetches given up");
              if (failure == null) {
                damage = null;
              }
              restart(life, null);
            });
    return true;
  }

  /** Called before the kernel starts. */
  void opened(Kernel kernel) {
    if (isPossible) {
      // The second callback would report that the members' data differs. It is empty, because
      // injected damage is always detected as a checksum failure.
      kernel.enableRebuild(() -> hasFoundDamage = true, _ -> {});
    }
    if (wasSpoiled) {
      scrub(kernel);
    }
  }

  /** Called when consensus has accepted the state of the engine. */
  void started(Kernel kernel, CompletionStage<Void> announced) {
    // Forget the damage if it has been repaired: either the deleted engine has been refilled from
    // the log, or the damaged engine has been replaced.
    String current = Objects.requireNonNull(engines).current();
    if (damage != null && (damage.record() == null || !damage.directory().equals(current))) {
      damage = null;
    }
    EngineRebuild own = Objects.requireNonNull(rebuild);
    var _ = announced.thenRun(() -> own.finish(kernel.corruptionAlarm()));
  }

  private void scrub(Kernel kernel) {
    if (!isScrubbing) {
      isScrubbing = true;
      kernel.scrubEvery(SCRUB_NANOS);
    }
  }

  /**
   * Restarts a process that has exited because of injected damage. Returns false for any other
   * exit.
   */
  boolean handles(MemberLife life, Throwable cause) {
    Optional<StorageException.Damaged> found =
        EngineRebuild.findDamage(cause).filter(_ -> isSpoiled());
    found.ifPresent(failure -> restart(life, failure));
    return found.isPresent();
  }

  /**
   * Schedules a restart of the process. The restart cannot happen immediately, because the process
   * itself is calling this method.
   */
  private void restart(MemberLife life, StorageException.@Nullable Damaged found) {
    cluster
        .queue()
        .after(
            rng.below(RESTART_NANOS_MAX),
            member + " restarts for a rebuild",
            () -> {
              if (!member.runs(life)) {
                return;
              }
              try {
                if (found != null) {
                  var _ = Objects.requireNonNull(rebuild).request(found);
                }
              } catch (IOException | MemberStopped e) {
                cluster.reached().count("marks of damage that a disk has lost");
              }
              member.start();
            });
  }

  /**
   * An {@link EngineHome} that injects faults during a rebuild. It often simulates a power failure
   * while the member is switching to the new engine.
   */
  @ThreadSafe // A simulation has only one thread.
  private final class Interrupted implements EngineHome {
    private final EngineHome home;

    Interrupted(EngineHome home) {
      this.home = home;
    }

    @Override
    public boolean hasNext() {
      return home.hasNext();
    }

    @Override
    public StorageEngine openNext() {
      return home.openNext();
    }

    @Override
    public void discardNext() {
      home.discardNext();
    }

    @Override
    public long freeBytes() {
      return home.freeBytes();
    }

    @Override
    public void completeNext(long appliedIndex) {
      if (!areFaultsOver && rng.below(2) == 0) {
        cluster.reached().count("power cuts at the end of a rebuild");
        member.crashWithin(rng.below(OPERATIONS_MAX));
        cluster
            .queue()
            .after(
                SCRUB_NANOS / 2,
                member + " gets power",
                () -> {
                  if (!areFaultsOver && !member.isRemoved()) {
                    member.start();
                  }
                });
      }
      home.completeNext(appliedIndex);
    }

    @Override
    public Runnable switchToNext() {
      return home.switchToNext();
    }
  }
}
