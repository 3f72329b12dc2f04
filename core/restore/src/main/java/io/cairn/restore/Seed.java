// SPDX-License-Identifier: Apache-2.0
package io.cairn.restore;

import io.cairn.internal.InvariantViolation;
import io.cairn.kernel.cluster.MemberChange;
import io.cairn.kernel.cluster.MemberIds;
import io.cairn.kernel.cluster.MemberRegistry;
import io.cairn.kernel.state.StoredNumbers;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.store.Member;
import java.util.ArrayList;
import java.util.List;

/** Turns the engine of a stopped member into the first state of a new cluster. */
@OnLane("caller")
public final class Seed {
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
   * Makes {@code founder} the only member, and demands a raise of the revision. The change is
   * atomic and durable.
   *
   * @param founder an id that the former cluster has not used
   */
  public static void rewrite(StorageEngine engine, long founder) {
    MemberRegistry registry = new MemberRegistry();
    try (StorageView view = engine.view()) {
      registry.load(view);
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
    registry.demandRaise(batch);
    engine.commit(batch);
    engine.barrier();
  }
}
