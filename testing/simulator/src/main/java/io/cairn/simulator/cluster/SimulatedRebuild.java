// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.cluster;

import io.cairn.kernel.state.Tables;
import io.cairn.member.StartResult;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.SharedLogConsensus;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.store.Bytes;
import io.cairn.virtualtime.MemberStopped;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Damages the storage engine of one member, and cuts the power while the member rebuilds it. */
@OnLane("simulation")
final class SimulatedRebuild {
  static final long SCRUB_NANOS = 1_000_000_000;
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
  private boolean isPossible;
  private boolean hasFoundDamage;

  private boolean areFaultsOver;
  private boolean isRepairing;
  private int interruptionsLeft = 2;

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
    // There is no engine after a wipe, or while a rejoin or a repeated first start replaces files.
    if (!isPossible || member.isNew() || !directory.disk().exists("member/CURRENT")) {
      return false;
    }
    String current = directory.currentEngine();
    if (!member.isUp()) {
      directory.deleteEngine(current);
      damage = new Damage(current, null);
    } else if (!flipBit(current, perMille)) {
      return false;
    }
    if (isRepairing) {
      cluster.reached().count("replacement engines spoiled");
    }
    return true;
  }

  void logged(String message) {
    isRepairing =
        message.equals("this member is repairing itself")
            || (isRepairing && !message.equals("this member has repaired itself"));
  }

  private boolean flipBit(String current, int perMille) {
    StorageEngine engine = directory.openedEngine();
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
        || (damage != null && records(directory.openedEngine()).contains(damage.record()));
  }

  /** Stops cutting the power during rebuilds. */
  void endFaults() {
    areFaultsOver = true;
  }

  /** Called when a process creates its consensus engine. */
  void begins(Consensus consensus) {
    isPossible = consensus.fetchesSnapshots() || consensus instanceof SharedLogConsensus;
    hasFoundDamage = false;
  }

  void foundDamage() {
    hasFoundDamage = true;
  }

  /** Called when consensus has accepted the state of the engine. */
  void started() {
    // Forget the damage if it has been repaired: either the deleted engine has been refilled from
    // the log, or the damaged engine has been replaced.
    if (damage != null
        && (damage.record() == null || !damage.directory().equals(directory.currentEngine()))) {
      damage = null;
    }
  }

  /** Whether injected damage explains a restart. */
  boolean explains(StartResult.Restart restart) {
    boolean wasSpoiled = isSpoiled();
    if (restart.reason().contains("has been replaced")) {
      cluster.reached().count("engines rebuilt");
      damage = null;
    }
    return wasSpoiled;
  }

  /**
   * Restarts a process that has exited because of injected damage. Returns false for any other
   * exit.
   */
  boolean handles(SimulatedServer server, ExitReason reason) {
    // A failed fetch is not a bug: the network may have dropped every request to the leader.
    if (!isSpoiled()
        || !(reason.isCausedBy(StorageException.Damaged.class)
            || reason.what().contains("cannot be rebuilt"))) {
      return false;
    }
    try {
      var _ = server.repairsAtNextStart(reason.cause());
    } catch (MemberStopped _) {
      cluster.reached().count("marks of damage that a disk has lost");
    }
    member.restartAfter(rng.below(RESTART_NANOS_MAX), Optional.empty());
    return true;
  }

  /** Called when a snapshot is complete. The power often fails during a rebuild's switch to it. */
  void received() {
    if (!member.isUp() && !areFaultsOver && rng.below(2) == 0) {
      cluster.reached().count("power cuts at the end of a rebuild");
      member.crashWithin(rng.below(OPERATIONS_MAX));
      restartLater(member);
    }
  }

  /** Called for each part of a snapshot. Transfers are too short for planned faults to hit them. */
  void receivesPart() {
    if (interruptionsLeft > 0 && rng.below(4) == 0) {
      interruptionsLeft--;
      cluster.queue().after(0, "a transfer is interrupted", this::interrupt);
    }
  }

  private void interrupt() {
    SimulatedMember victim = rng.below(2) == 0 ? member : cluster.leader();
    // An older copy that outlives its witness is a documented way to lose writes.
    boolean needsWitness =
        cluster.members().values().stream().anyMatch(SimulatedMember::awaitsRefusal);
    if (victim != null && victim.isUp() && cluster.outside().hasFaults() && !needsWitness) {
      cluster.reached().count("snapshots interrupted");
      victim.crash(false);
      restartLater(victim);
    }
  }

  private void restartLater(SimulatedMember down) {
    cluster
        .queue()
        .after(
            SCRUB_NANOS / 2,
            down + " gets power",
            () -> {
              if (!down.rebuild().areFaultsOver && !down.isRemoved()) {
                down.start();
              }
            });
  }
}
