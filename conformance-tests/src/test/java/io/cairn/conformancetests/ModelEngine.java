// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import com.google.common.util.concurrent.Uninterruptibles;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageOptions;
import io.cairn.spi.storage.StorageSize;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.storage.Table;
import io.cairn.spi.storage.Table.KeyOrder;
import io.cairn.spi.store.Bytes;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** An engine of sorted maps. Every commit copies the maps, and every barrier rewrites one file. */
final class ModelEngine implements StorageEngine {
  /** Every table's entries; neither map is changed once it is published. */
  private volatile Map<Table, NavigableMap<Bytes, Bytes>> published = new LinkedHashMap<>();

  private Map<Table, NavigableMap<Bytes, Bytes>> beforeLastCommit;
  private Map<Table, NavigableMap<Bytes, Bytes>> atLastBarrier;
  private final ModelFile file;
  private final @Nullable Flaw flaw;
  private final CountDownLatch stopped = new CountDownLatch(1);
  private volatile boolean isUnchanged = true;
  private volatile boolean failed;
  private volatile boolean closed;
  private long everWrittenBytes;
  private final AtomicLong peakBytes = new AtomicLong();

  ModelEngine(StorageOptions options, @Nullable Flaw flaw) {
    this.flaw = flaw;
    file = ModelFile.open(options.directory(), flaw);
    for (Table table : options.tables()) {
      published.put(table, new TreeMap<>(order()));
    }
    try {
      if (has(Flaw.S8_FILES_WITHOUT_THE_MARK_ARE_DISCARDED) || has(Flaw.S8_THE_MARK_IS_IGNORED)) {
        file.mark();
      }
      file.read(options.tables()).forEach((table, entries) -> copyOf(table).putAll(entries));
      if (has(Flaw.S4_A_FAILED_OPEN_KEEPS_AN_UNSYNCED_FILE)) {
        rewriteAtAnyRate();
      }
    } catch (StorageException e) {
      file.close();
      throw e;
    }
    beforeLastCommit = published;
    atLastBarrier = published;
  }

  private void rewriteAtAnyRate() {
    try {
      file.write(published);
    } catch (StorageException e) {
      file.write(published, false);
      throw e;
    }
  }

  /** The state of the last barrier, as the file has it. */
  private Map<Table, NavigableMap<Bytes, Bytes>> readWithoutVerifying() {
    Map<Table, NavigableMap<Bytes, Bytes>> state = new LinkedHashMap<>(atLastBarrier);
    state.putAll(file.read(List.copyOf(state.keySet()), false));
    return state;
  }

  @Override
  public StorageView view() {
    requireUsable();
    if (has(Flaw.S6_ONLY_OPEN_VERIFIES) && isUnchanged) {
      return new ModelView(constant(readWithoutVerifying()), flaw);
    }
    return has(Flaw.S2_A_VIEW_BEGINS_AT_ITS_FIRST_READ)
        ? new ModelView(() -> published, flaw)
        : new ModelView(constant(published), flaw);
  }

  private static Supplier<Map<Table, NavigableMap<Bytes, Bytes>>> constant(
      Map<Table, NavigableMap<Bytes, Bytes>> state) {
    return () -> state;
  }

  @Override
  public synchronized void commit(List<Mutation> batch) {
    requireUsable();
    if (has(Flaw.S6_A_REWRITE_COPIES_WITHOUT_VERIFYING) && isUnchanged) {
      published = readWithoutVerifying();
    }
    isUnchanged = false;
    Map<Table, NavigableMap<Bytes, Bytes>> before = published;
    Map<Table, NavigableMap<Bytes, Bytes>> next = new LinkedHashMap<>(before);
    Set<Table> copied = new HashSet<>();
    int applied = 0;
    try {
      for (Mutation mutation : batch) {
        if (has(Flaw.S3_LARGE_BATCHES_SHOW_IN_PARTS) && ++applied % 1000 == 0) {
          published = new LinkedHashMap<>(next);
          copied.clear();
        }
        // Copy a table only at its first mutation, unless partial commits must be visible.
        if (copied.add(mutation.table()) || partsShow(mutation)) {
          next.compute(mutation.table(), (table, entries) -> copy(entries));
        }
        apply(mutation, next.get(mutation.table()));
        if (partsShow(mutation)) {
          published = new LinkedHashMap<>(next);
        }
      }
    } catch (RuntimeException e) {
      if (has(Flaw.S3_A_FAILED_BATCH_LEAVES_A_PART)) {
        file.write(next);
      }
      published = before;
      failed = !has(Flaw.S7_WORK_GOES_ON_AFTER_A_FAILURE);
      throw e;
    }
    beforeLastCommit = before;
    published = next;
  }

  /**
   * Whether to expose a partial commit. Large tables are excluded, because each part requires a
   * copy.
   */
  private boolean partsShow(Mutation mutation) {
    return has(Flaw.S3_PARTS_OF_A_BATCH_SHOW) && mutation.table().keys() == KeyOrder.ANY;
  }

  private void apply(Mutation mutation, @Nullable NavigableMap<Bytes, Bytes> entries) {
    if (entries == null) {
      throw new IllegalArgumentException("no table '" + mutation.table().name() + "'");
    }
    switch (mutation) {
      case Mutation.Put put -> {
        everWrittenBytes += put.key().length() + put.value().length();
        entries.put(own(put.key()), own(put.value()));
      }
      case Mutation.Delete delete -> entries.remove(delete.key());
      case Mutation.DeleteRange range -> {
        boolean end = has(Flaw.S1_A_RANGE_DELETION_TAKES_ITS_END);
        if (range.to().isEmpty()) {
          entries.tailMap(range.from(), true).clear();
        } else if (order().compare(range.from(), range.to()) < 0) {
          entries.subMap(range.from(), true, range.to(), end).clear();
        }
      }
    }
  }

  @Override
  public synchronized void barrier() {
    requireUsable();
    atLastBarrier = has(Flaw.S4_A_BARRIER_MISSES_THE_LAST_COMMIT) ? beforeLastCommit : published;
    try {
      file.write(atLastBarrier);
      if (has(Flaw.S4_LATER_FILES_ARE_NOT_SYNCED) && everWrittenBytes > 5 << 20) {
        file.write(atLastBarrier, false);
      }
    } catch (StorageException e) {
      if (!has(Flaw.S4_A_BARRIER_SWALLOWS_ITS_ERROR)) {
        failed = !has(Flaw.S7_WORK_GOES_ON_AFTER_A_FAILED_BARRIER);
        throw e;
      }
    }
  }

  @Override
  public StorageSize size() {
    requireUsable();
    long bytes = 0;
    for (NavigableMap<Bytes, Bytes> entries : published.values()) {
      for (Map.Entry<Bytes, Bytes> each : entries.entrySet()) {
        bytes += each.getKey().length() + each.getValue().length();
      }
    }
    if (has(Flaw.S10_DELETED_BYTES_COUNT_UNTIL_A_RECLAIM)) {
      bytes = peakBytes.accumulateAndGet(bytes, Math::max);
    }
    return new StorageSize(has(Flaw.S10_NOTHING_IS_EVER_FREED) ? everWrittenBytes : bytes, bytes);
  }

  @Override
  public void reclaim() {
    Map<Table, NavigableMap<Bytes, Bytes>> before = published;
    reclaimUnderLock();
    peakBytes.set(0);
    if (has(Flaw.S10_RECLAIM_UNDOES_A_CONCURRENT_COMMIT)) {
      synchronized (this) {
        file.write(before);
      }
      published = before;
    }
    if (has(Flaw.S10_A_STOPPED_RECLAIM_SAVES_A_PART)) {
      loseATableIfStopped(before);
    }
  }

  /** Only a reclaim of many entries takes long enough to be stopped. */
  private void loseATableIfStopped(Map<Table, NavigableMap<Bytes, Bytes>> state) {
    for (Table table : state.keySet()) {
      if (copyOf(table).size() == StorageResourceRules.STOPPED_ENTRIES) {
        barrier();
        if (Uninterruptibles.awaitUninterruptibly(stopped, Duration.ofSeconds(30))) {
          commit(List.of(new Mutation.DeleteRange(table, Bytes.EMPTY, Bytes.EMPTY)));
        }
      }
    }
  }

  @Override
  public void stopReclaiming() {
    stopped.countDown();
  }

  private synchronized void reclaimUnderLock() {
    requireUsable();
    if (has(Flaw.S4_RECLAIM_DOES_NOT_SYNC)) {
      file.write(atLastBarrier, false);
    }
    if (has(Flaw.S10_RECLAIMING_BLOCKS_COMMITS)) {
      // Simulate a rewrite of all data at 20 MB/s while holding the commit lock.
      long end = System.nanoTime() + size().inUseBytes() * 50;
      while (System.nanoTime() < end) {
        LockSupport.parkNanos(end - System.nanoTime());
      }
    }
    if (has(Flaw.S10_RECLAIMING_LOSES_ENTRIES)) {
      Map<Table, NavigableMap<Bytes, Bytes>> next = new LinkedHashMap<>(published);
      next.replaceAll((table, entries) -> copy(entries));
      next.values().forEach(NavigableMap::pollLastEntry);
      published = next;
    }
  }

  @Override
  public void close() {
    if (has(Flaw.S11_CLOSE_EMPTIES_THE_TABLES_FIRST) && !closed) {
      Map<Table, NavigableMap<Bytes, Bytes>> none = new LinkedHashMap<>(published);
      none.replaceAll((_, _) -> new TreeMap<>());
      published = none;
      var _ = Uninterruptibles.awaitUninterruptibly(stopped, Duration.ofMillis(20));
    }
    if (has(Flaw.S11_CLOSE_DOES_NOT_WAIT)) {
      release();
    } else {
      synchronized (this) {
        release();
      }
    }
  }

  private void release() {
    if (closed) {
      if (has(Flaw.S11_THE_SECOND_CLOSE_THROWS)) {
        throw new StorageException.Refused("the engine is closed");
      }
      return;
    }
    closed = true;
    if (has(Flaw.S4_TABLES_SURVIVE_APART)) {
      Map<Table, NavigableMap<Bytes, Bytes>> mixed = new LinkedHashMap<>(atLastBarrier);
      Table first = mixed.keySet().iterator().next();
      mixed.put(first, copyOf(first));
      file.write(mixed);
    }
    file.close();
  }

  private boolean has(Flaw candidate) {
    return flaw == candidate;
  }

  private Bytes own(Bytes bytes) {
    return has(Flaw.S6_ARRAYS_ARE_KEPT) ? bytes : Bytes.of(bytes.toByteArray());
  }

  private NavigableMap<Bytes, Bytes> copyOf(Table table) {
    NavigableMap<Bytes, Bytes> entries = published.get(table);
    return entries == null ? Collections.emptyNavigableMap() : entries;
  }

  private static NavigableMap<Bytes, Bytes> copy(@Nullable NavigableMap<Bytes, Bytes> entries) {
    return entries == null ? new TreeMap<>() : new TreeMap<>(entries);
  }

  private Comparator<Bytes> order() {
    return has(Flaw.S1_BYTES_ARE_SIGNED)
        ? (a, b) -> Arrays.compare(a.toByteArray(), b.toByteArray())
        : Comparator.naturalOrder();
  }

  private void requireUsable() {
    if (closed) {
      throw new StorageException.Refused("the engine is closed");
    }
    if (failed) {
      throw new StorageException.Refused("the engine has failed");
    }
  }
}
