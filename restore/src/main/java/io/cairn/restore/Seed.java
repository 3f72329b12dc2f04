// SPDX-License-Identifier: Apache-2.0
package io.cairn.restore;

import io.cairn.kernel.cluster.MemberChange;
import io.cairn.kernel.cluster.MemberIds;
import io.cairn.kernel.cluster.MemberRegistry;
import io.cairn.kernel.records.RevisionKey;
import io.cairn.kernel.state.EngineFlusher;
import io.cairn.kernel.state.StoredNumbers;
import io.cairn.kernel.state.Tables;
import io.cairn.spi.environment.InvariantViolation;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.store.Member;
import java.util.ArrayList;
import java.util.List;

/** Turns the engine of a stopped member into the first state of a new cluster. */
@OnLane("start")
public final class Seed {
  /** How many revisions are skipped. Other members may have given out more than this one saw. */
  private static final long BUMP = 1_000_000_000;

  private Seed() {}

  /**
   * Whether an engine that ends in the {@linkplain Restoration#TERM first term} was filled by a
   * restore. The engine of a killed Raft member can end there too. It then has no keys, and its log
   * has all writes.
   */
  public static boolean isRestored(StorageEngine engine, long clusterId) {
    MemberRegistry registry = new MemberRegistry();
    try (StorageView view = engine.view()) {
      if (StoredNumbers.of(view).revision() > 1) {
        return true;
      }
      registry.load(view);
    }
    List<Long> founders = registry.membership().members().stream().map(Member::id).toList();
    return clusterId
        == MemberIds.ofRestoredCluster(founders, Restoration.digest(engine, (_, _) -> {}));
  }

  /**
   * Makes {@code founder} the only member, raises the revision, and marks all earlier revisions as
   * compacted, so that a watcher of the former cluster cannot resume. Keys keep their revisions.
   * The change is atomic and durable.
   *
   * @param founder an id that the former cluster has not used
   * @param seenRevision the highest revision that is known to have been given out
   * @return the new revision
   */
  public static long rewrite(StorageEngine engine, long founder, long seenRevision) {
    MemberRegistry registry = new MemberRegistry();
    long stored;
    try (StorageView view = engine.view()) {
      registry.load(view);
      stored = StoredNumbers.of(view).revision();
    }
    List<MemberChange> changes = new ArrayList<>();
    changes.add(MemberChange.add(founder, List.of(), false, 0));
    registry
        .membership()
        .members()
        .forEach(former -> changes.add(MemberChange.remove(former.id())));
    List<Mutation> batch = new ArrayList<>();
    for (MemberChange change : changes) {
      InvariantViolation.check(
          registry.apply(change.encode(), batch) == null, "a new voter can replace all members");
    }
    // The records of a partly flushed entry would become visible below the new revision.
    batch.add(
        new Mutation.DeleteRange(
            Tables.REVISIONS,
            RevisionKey.firstOf(stored + 1),
            RevisionKey.firstOf(Long.MAX_VALUE)));
    long revision = Math.max(stored, seenRevision) + BUMP;
    batch.add(EngineFlusher.number(Tables.REVISION, revision));
    batch.add(EngineFlusher.number(Tables.COMPACTION_FLOOR, revision));
    engine.commit(batch);
    engine.barrier();
    return revision;
  }
}
