// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.cluster;

import io.cairn.conformancetests.forwarding.ForwardingEngine;
import io.cairn.kernel.records.RevisionKey;
import io.cairn.kernel.state.Tables;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An engine whose commits are checked against rule O4 in docs/internals/simulator.md. When a batch
 * stores an applied index, it must also store the matching term, revision and compact revision. The
 * batch must include every change to the small tables as well. When a batch stores a revision
 * number, the records of that revision must be in the same batch or an earlier one. This class also
 * checks that all engines agree on their replicated content as of each entry (I7). An engine that
 * is receiving a snapshot is not checked until the snapshot is complete.
 */
@ThreadSafe // A simulation has only one thread.
final class AuditedEngine implements ForwardingEngine {
  /** The key of a marker row that exists only while a snapshot is being received. */
  private static final Bytes RECEIVING = Bytes.utf8("receiving");

  private final StorageEngine engine;
  private final SimulatedMember member;
  private final ClusterInvariants invariants;
  private boolean receiving;
  private long revision;
  private final SmallTables smallTables = new SmallTables();

  AuditedEngine(StorageEngine engine, SimulatedMember member, ClusterInvariants invariants) {
    this.engine = engine;
    this.member = member;
    this.invariants = invariants;
    recall();
  }

  private void recall() {
    try (StorageView view = engine.view()) {
      smallTables.read(view);
      view.get(
          Tables.META,
          List.of(Tables.REVISION, RECEIVING),
          (position, value) -> {
            if (position == 0) {
              revision = value.asByteBuffer().getLong();
            } else {
              receiving = true;
            }
          });
    }
  }

  @Override
  public StorageEngine delegate() {
    return engine;
  }

  @Override
  public void commit(List<Mutation> batch) {
    boolean wasReceiving = receiving;
    // This map is never iterated, so its order does not matter.
    Map<Bytes, Long> numbers = new HashMap<>();
    @Nullable Table small = null;
    for (Mutation mutation : batch) {
      Table table = mutation.table();
      if (table.equals(Tables.META)) {
        note(mutation, numbers);
      } else if (!table.equals(Tables.REVISIONS)) {
        small = table;
      }
    }
    if (wasReceiving || receiving) {
      engine.commit(batch);
      if (!receiving) {
        recall();
        member.rebuild().received();
      } else {
        member.rebuild().receivesPart();
      }
      return;
    }
    check(batch, numbers, small);
    engine.commit(batch);
    batch.forEach(smallTables::follow);
    Long applied = numbers.get(Tables.APPLIED_INDEX);
    if (applied != null) {
      invariants.stores(member, applied, smallTables.toString());
    }
    revision = numbers.getOrDefault(Tables.REVISION, revision);
  }

  private void note(Mutation mutation, Map<Bytes, Long> numbers) {
    switch (mutation) {
      case Mutation.Put put -> {
        if (put.key().equals(RECEIVING)) {
          receiving = true;
        } else if (put.value().length() == Long.BYTES) {
          numbers.put(put.key(), put.value().asByteBuffer().getLong());
        }
      }
      case Mutation.Delete delete -> receiving &= !delete.key().equals(RECEIVING);
      case Mutation.DeleteRange _ -> {}
    }
  }

  private void check(List<Mutation> batch, Map<Bytes, Long> numbers, @Nullable Table small) {
    Long applied = numbers.get(Tables.APPLIED_INDEX);
    if (applied == null) {
      if (small != null) {
        throw new InvariantFailure(
            "O4", member + " commits changes of " + small + " without the applied index");
      }
      return;
    }
    Long term = numbers.get(Tables.APPLIED_TERM);
    Long stored = numbers.get(Tables.REVISION);
    Long compactRevision = numbers.get(Tables.COMPACTION_FLOOR);
    if (term == null || stored == null || compactRevision == null) {
      throw new InvariantFailure(
          "O4",
          member
              + " commits applied index "
              + applied
              + " without its term and revisions: "
              + numbers);
    }
    invariants.stores(member, applied, term, stored, compactRevision);
    for (Mutation mutation : batch) {
      if (mutation instanceof Mutation.Put put && put.table().equals(Tables.REVISIONS)) {
        long main = RevisionKey.parse(put.key()).main();
        if (main <= revision) {
          throw new InvariantFailure(
              "O4",
              "%s commits a record of revision %d although it has committed revision %d"
                  .formatted(member, main, revision));
        }
      }
    }
  }
}
