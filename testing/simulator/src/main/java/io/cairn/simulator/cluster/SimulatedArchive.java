// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.cluster;

import io.cairn.archive.archiver.ArchiveOptions;
import io.cairn.archive.format.ArchiveKeys;
import io.cairn.archive.format.Item;
import io.cairn.archive.format.Segment;
import io.cairn.archive.format.Timeline;
import io.cairn.archive.replay.ArchiveReader;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.store.Bytes;
import io.cairn.virtualtime.EventQueue;
import io.cairn.virtualtime.VirtualObjectStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The object store of a simulated cluster. It is slow, loses responses, and has outages. */
@OnLane("simulation")
public final class SimulatedArchive {
  private static final long MILLI = 1_000_000;

  private final VirtualObjectStore store = new VirtualObjectStore();
  private final EventQueue queue;
  private final Rng dice;
  private final ArchiveKeys keys;
  private final long retentionMillis;

  private long outageUntilNanos;

  SimulatedArchive(EventQueue queue, Rng dice) {
    this.queue = queue;
    this.dice = dice;
    this.keys =
        dice.below(2) == 0
            ? ArchiveKeys.NONE
            : ArchiveKeys.parse(Bytes.utf8("7".repeat(64)).toByteArray());
    this.retentionMillis = dice.below(3) == 0 ? 3_000 : 0;
    store.inject((step, _) -> misbehave(step));
  }

  /** Returns the archive options for one process of a member. */
  ArchiveOptions options() {
    return new ArchiveOptions(
        store,
        keys,
        new ArchiveOptions.Policy(
            retentionMillis, 100L << dice.below(4), 500L << dice.below(3), false),
        512 << dice.below(8),
        dice.below(4) == 0 ? 4096 : 1 << 20);
  }

  /** The number of deltas that the archive's merged deltas name as their sources. */
  public long mergedDeltas() throws IOException {
    long[] count = {0};
    for (String name : Timeline.listNames(store)) {
      Timeline timeline = new Timeline(store, name, keys);
      for (Segment delta : timeline.listDeltas(0, Integer.MAX_VALUE)) {
        timeline.readItems(delta, 0, item -> count[0] += item instanceof Item.Replaces ? 1 : 0);
      }
    }
    return count[0];
  }

  /** Stops injecting faults into the object store. */
  public void heal() {
    store.heal();
  }

  /** Opens a reader for each timeline in the archive. */
  public List<ArchiveReader> readers() throws IOException {
    List<ArchiveReader> readers = new ArrayList<>();
    for (String name : Timeline.listNames(store)) {
      readers.add(new ArchiveReader(new Timeline(store, name, keys), Runnable::run, (_, _) -> {}));
    }
    return readers;
  }

  private void misbehave(String step) throws IOException {
    queue.elapse(dice.below(dice.below(50) == 0 ? 300 : 3) * MILLI);
    if (dice.below(300) == 0) {
      outageUntilNanos = queue.now() + dice.below(3_000) * MILLI;
    }
    if (queue.now() < outageUntilNanos || dice.below(60) == 0) {
      throw new IOException("the object store has failed at " + step);
    }
  }
}
