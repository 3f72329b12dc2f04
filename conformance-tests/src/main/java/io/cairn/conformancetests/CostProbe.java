// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import static io.cairn.conformancetests.StorageSuite.ANY;
import static io.cairn.conformancetests.StorageSuite.ASCENDING;
import static io.cairn.conformancetests.StorageSuite.OTHER;
import static io.cairn.conformancetests.StorageSuite.numbered;

import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Finds the operations that cost far more in one engine than in another. The cost is the processor
 * time of the calling thread, so waiting for a disk or for a busy processor does not count.
 */
final class CostProbe {
  static final int FEW_ENTRIES = 128;
  static final int MANY_ENTRIES = 256 * FEW_ENTRIES;

  /** A deeper tree or a colder cache stays far below this factor, and a full pass far above it. */
  static final int FACTOR_MAX = 16;

  private static final int ROUNDS = 5;
  private static final long ROUND_NANOS = 2_000_000;
  private static final List<Table> FILLED = List.of(ANY, ASCENDING);
  private static final Bytes KEY = numbered(FEW_ENTRIES / 4);
  private static final Bytes LAST_KEY = numbered(MANY_ENTRIES);
  private static final Bytes VALUE = StorageSuite.noise(40, 0);
  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

  private record Operation(String name, Consumer<StorageEngine> work) {}

  /** Writes come last, because they leave garbage that reads must skip. */
  private static final List<Operation> OPERATIONS =
      List.of(
          new Operation("size", StorageEngine::size),
          new Operation("view", engine -> engine.view().close()),
          new Operation("get", engine -> get(engine, KEY)),
          new Operation("get of an absent key", engine -> get(engine, KEY.successor())),
          new Operation("scan", engine -> scan(engine, KEY)),
          new Operation("scan from a late key", engine -> scan(engine, LAST_KEY)),
          new Operation("scanReverse", engine -> scanReverse(engine, Bytes.EMPTY)),
          new Operation("scanReverse from an early key", engine -> scanReverse(engine, KEY)),
          new Operation(
              "scan of another table",
              engine -> step(engine, view -> view.scan(OTHER, Bytes.EMPTY, Bytes.EMPTY))),
          new Operation("barrier without a commit", StorageEngine::barrier),
          new Operation("commit", CostProbe::put),
          new Operation("commit and barrier", engine -> put(engine).barrier()),
          new Operation("commit and view", engine -> get(put(engine), KEY)),
          new Operation("commit and size", engine -> put(engine).size()),
          new Operation(
              "commit with an open view",
              engine -> {
                try (var _ = engine.view()) {
                  put(engine);
                }
              }),
          new Operation(
              "deletion", engine -> StorageSuite.commit(engine, new Mutation.Delete(ANY, KEY))),
          new Operation(
              "range deletion",
              engine ->
                  StorageSuite.commit(engine, new Mutation.DeleteRange(ANY, KEY, KEY.successor()))),
          new Operation("reclaim without garbage", StorageEngine::reclaim),
          new Operation("stopReclaiming", StorageEngine::stopReclaiming));

  private CostProbe() {}

  static StorageEngine fill(StorageEngine engine, int entries) {
    engine.commit(
        IntStream.range(0, entries / FILLED.size())
            .mapToObj(StorageSuite::numbered)
            .flatMap(
                key -> FILLED.stream().<Mutation>map(table -> new Mutation.Put(table, key, VALUE)))
            .toList());
    engine.barrier();
    return engine;
  }

  /** Opens a view and a cursor, reads one entry, moves on, and closes both. */
  static void step(StorageEngine engine, Function<StorageView, Cursor> scan) {
    try (StorageView view = engine.view();
        Cursor cursor = scan.apply(view)) {
      if (cursor.next()) {
        var _ = cursor.key();
        var _ = cursor.value();
        var _ = cursor.next();
      }
    }
  }

  /** Names the operations that cost over {@link #FACTOR_MAX} times as much in {@code loaded}. */
  static List<String> costlier(StorageEngine plain, StorageEngine loaded) {
    return costlier(plain, loaded, OPERATIONS);
  }

  /** Compares only commits, which open no views and so leave {@code plain} without closed ones. */
  static List<String> costlierCommits(StorageEngine plain, StorageEngine loaded) {
    return costlier(plain, loaded, List.of(new Operation("commit", CostProbe::put)));
  }

  private static List<String> costlier(
      StorageEngine plain, StorageEngine loaded, List<Operation> operations) {
    List<String> names = new ArrayList<>();
    for (Operation operation : operations) {
      if (isCostlier(() -> operation.work().accept(plain), () -> operation.work().accept(loaded))) {
        names.add(operation.name());
      }
    }
    return names;
  }

  /** Whether {@code loaded} costs over {@link #FACTOR_MAX} times as much as {@code plain}. */
  static boolean isCostlier(Runnable plain, Runnable loaded) {
    // A disturbance only adds time, so the cheapest round counts. The rounds alternate, so that
    // both engines run the same compiled code.
    long plainNanos = Long.MAX_VALUE;
    long loadedNanos = Long.MAX_VALUE;
    for (int round = 0; round < ROUNDS; round++) {
      plainNanos = Math.min(plainNanos, nanosOf(plain));
      loadedNanos = Math.min(loadedNanos, nanosOf(loaded));
    }
    return loadedNanos > FACTOR_MAX * plainNanos;
  }

  private static long nanosOf(Runnable work) {
    long begun = THREADS.getCurrentThreadCpuTime();
    long spent = 0;
    int calls = 0;
    while (spent < ROUND_NANOS) {
      work.run();
      calls++;
      spent = THREADS.getCurrentThreadCpuTime() - begun;
    }
    return spent / calls;
  }

  private static void get(StorageEngine engine, Bytes key) {
    FILLED.forEach(table -> StorageSuite.get(engine, table, key));
  }

  private static void scan(StorageEngine engine, Bytes from) {
    FILLED.forEach(table -> step(engine, view -> view.scan(table, from, Bytes.EMPTY)));
  }

  private static void scanReverse(StorageEngine engine, Bytes to) {
    FILLED.forEach(table -> step(engine, view -> view.scanReverse(table, Bytes.EMPTY, to)));
  }

  private static StorageEngine put(StorageEngine engine) {
    StorageSuite.commit(engine, new Mutation.Put(ANY, KEY, VALUE));
    return engine;
  }
}
