// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.engine;

import io.cairn.consensuspostgres.journal.Response;
import io.cairn.spi.consensus.CommittedEntry;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.consensus.Proposal;
import io.cairn.spi.environment.OnLane;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Turns batches into committed entries, in order and without gaps (C1). */
@OnLane("journal")
final class Delivery {
  private final Proposals proposals;
  private final Applier applier;

  private long held;
  private List<CommittedEntry> entries = new ArrayList<>();
  private Map<Long, ConfigurationChange> changes = new TreeMap<>();

  Delivery(Proposals proposals, Applier applier) {
    this.proposals = proposals;
    this.applier = applier;
    this.held = applier.point().index();
  }

  /** The last index that has been passed to the apply lane. */
  long held() {
    return held;
  }

  /**
   * Called when delivery has to wait for a snapshot that covers index {@code start}. This process
   * keeps its own batches in memory after appending them. This method drops those batches up to
   * {@code start}.
   */
  void awaitSnapshot(long start) {
    proposals.skipThrough(start);
  }

  void installed(long index) {
    held = index;
  }

  /**
   * Delivers the entries that follow {@link #held}. {@code batches} holds entries that were read
   * from the journal. Entries that this process appended itself are delivered from memory, so they
   * need not be read back.
   *
   * @throws IllegalArgumentException if a batch is damaged
   */
  void deliver(List<Response.Batch> batches) {
    proposals.skipThrough(held);
    for (Response.Batch batch : batches) {
      if (batch.first() > held + 1) {
        break;
      }
      if (!addOwn()) {
        long index = batch.first();
        for (Entry entry : BatchFormat.decode(batch.data())) {
          // The state machine may already have applied the first entries of this batch.
          if (index++ > held) {
            add(entry, batch.term(), null);
          }
        }
      }
    }
    boolean more = applier.hasRoom();
    while (more) {
      more = addOwn();
    }
    if (!entries.isEmpty()) {
      applier.submit(entries, changes);
      entries = new ArrayList<>();
      changes = new TreeMap<>();
    }
  }

  private boolean addOwn() {
    Proposals.Appended own = proposals.take(held + 1);
    if (own == null) {
      return false;
    }
    List<@Nullable Proposal> objects = proposals.resolve(own);
    for (int i = 0; i < objects.size(); i++) {
      add(own.proposals().get(i).entry, own.term(), objects.get(i));
    }
    return true;
  }

  private void add(Entry entry, long term, @Nullable Proposal proposal) {
    entries.add(new CommittedEntry(++held, term, entry.payload(), proposal));
    if (entry.change() != null) {
      changes.put(held, entry.change());
    }
  }
}
