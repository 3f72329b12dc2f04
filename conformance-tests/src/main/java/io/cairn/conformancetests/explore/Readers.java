// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.explore;

import io.cairn.conformancetests.report.BrokenRule;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Opens views while the writer commits. Each view must show the state after one commit: at least
 * the last that had returned (S2), and at most the one in progress (S3).
 *
 * <p>A reader looks only at a few keys from all parts of the latest batch. It is therefore fast
 * enough to open many views during one commit.
 */
@SuppressWarnings("ThreadPriorityCheck") // Yielding only makes a race more likely.
final class Readers implements Rivals {
  private static final int WITNESSES = 8;
  private static final long PAUSE_NANOS_MAX = 10_000_000;

  private record Witness(Table table, Bytes key) {}

  private record State(Contents contents, List<Witness> witnesses) {}

  private final StorageEngine engine;
  private final StorageView shared;
  private final List<State> states = new CopyOnWriteArrayList<>();
  private final AtomicInteger viewsOpened = new AtomicInteger();
  private final List<Task> tasks;

  // The writer sets these fields, and the readers read them.
  private volatile int returned;
  private volatile boolean closed;

  Readers(StorageEngine engine, Contents contents) {
    this.engine = engine;
    states.add(new State(contents, List.of()));
    shared = engine.view();
    tasks = List.of(new Task(this::read), new Task(this::read));
  }

  @Override
  public void committing(List<Mutation> batch, Contents next) {
    List<Witness> witnesses = new ArrayList<>();
    int count = Math.min(WITNESSES, batch.size());
    for (int i = 0; i < count; i++) {
      switch (batch.get(i * (batch.size() - 1) / Math.max(1, count - 1))) {
        case Mutation.Put put -> witnesses.add(new Witness(put.table(), put.key()));
        case Mutation.Delete delete -> witnesses.add(new Witness(delete.table(), delete.key()));
        case Mutation.DeleteRange(var table, var from, var to) -> {
          var deleted = Contents.range(states.getLast().contents().table(table), from, to);
          if (!deleted.isEmpty()) {
            witnesses.add(new Witness(table, deleted.firstKey()));
            witnesses.add(new Witness(table, deleted.lastKey()));
          }
        }
      }
    }
    states.add(new State(next, witnesses));
  }

  /** Lets the readers open a view, even on a single processor, unless the commit blocks them. */
  @Override
  public void inCommit() {
    int enough = viewsOpened.get() + tasks.size() + 1;
    long start = System.nanoTime();
    while (viewsOpened.get() < enough
        && tasks.stream().anyMatch(Task::isRunnable)
        && System.nanoTime() - start < PAUSE_NANOS_MAX) {
      Thread.yield();
    }
  }

  @Override
  public void committed() {
    returned = states.size() - 1;
  }

  @Override
  public void close() {
    closed = true;
    try (shared) {
      try {
        tasks.getFirst().join();
      } finally {
        tasks.getLast().join();
      }
    }
  }

  private void read() {
    for (int round = 0; !closed; round++) {
      boolean scans = round % 2 == 1;
      int oldest = returned;
      try (StorageView view = engine.view()) {
        int newest = states.size() - 1;
        viewsOpened.incrementAndGet();
        require(view, scans, states.get(newest).witnesses(), oldest, newest);
      }
      require(shared, scans, states.getLast().witnesses(), 0, 0);
      Execution.requirePlausible(engine.size());
      Thread.yield();
    }
  }

  private void require(
      StorageView view, boolean scans, List<Witness> witnesses, int oldest, int newest) {
    Map<Witness, Bytes> found = new LinkedHashMap<>();
    for (Witness each : witnesses) {
      if (scans) {
        try (Cursor cursor = view.scan(each.table(), each.key(), Bytes.EMPTY)) {
          if (cursor.next() && cursor.key().equals(each.key())) {
            found.put(each, cursor.value());
          }
        }
      } else {
        view.get(each.table(), List.of(each.key()), (_, value) -> found.put(each, value));
      }
    }
    StringBuilder message =
        new StringBuilder("a concurrent reader sees no state that its view may show");
    for (int commits = oldest; commits <= newest; commits++) {
      Optional<String> difference =
          findDifference(witnesses, found, states.get(commits).contents());
      if (difference.isEmpty()) {
        return;
      }
      message
          .append("\n  compared with the state after ")
          .append(commits)
          .append(" commits, ")
          .append(difference.get());
    }
    throw new BrokenRule(oldest == newest ? "S2" : "S3", message.toString());
  }

  private static Optional<String> findDifference(
      List<Witness> witnesses, Map<Witness, Bytes> found, Contents state) {
    for (Witness each : witnesses) {
      Bytes expected = state.table(each.table()).get(each.key());
      if (!Objects.equals(found.get(each), expected)) {
        return Optional.of(
            Contents.difference(each.table(), each.key(), found.get(each), expected));
      }
    }
    return Optional.empty();
  }
}
