// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.state;

import io.cairn.internal.Scale;
import io.cairn.kernel.index.IndexReader;
import io.cairn.kernel.index.KeyRecord;
import io.cairn.kernel.records.RecordCache;
import io.cairn.kernel.records.RecordFormat;
import io.cairn.kernel.records.RevisionKey;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyValueFormat;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the records of published revisions in the recent log, the cache and the engine.
 *
 * <p>Records are always looked up in the current recent log and the current engine, even for a read
 * of an older state. This is safe because records never change, and only compacted records can be
 * missing from the current engine.
 */
@ThreadSafe
public final class StoredRecords implements RecordReader {
  private static final RecordFormat FORMAT = new RecordFormat(Tables.REVISIONS);

  /** A read counts as a scan if it has at least this many cache misses and almost no cache hits. */
  private static final int SCAN_MISSES_MIN = 32;

  private static final int SCANS_PER_KEPT = 8;

  private final StatePublisher statePublisher;
  private final StorageEngine engine;
  private final RecordCache cache;

  private final Consumer<StorageException.Damaged> whenDamaged;

  /**
   * Counts scans across all threads. When the cache is full, only one scan in {@link
   * #SCANS_PER_KEPT} may add its records. The count need not be exact.
   */
  private final AtomicInteger scans = new AtomicInteger();

  /**
   * Creates a reader that tries the recent log first, then {@code cache}, then the engine.
   *
   * @param whenDamaged called when a read finds damaged data, before that read fails
   */
  public StoredRecords(
      StatePublisher statePublisher,
      RecordCache cache,
      Consumer<StorageException.Damaged> whenDamaged) {
    this.statePublisher = statePublisher;
    this.engine = new PublishedEngine(statePublisher);
    this.cache = cache;

    this.whenDamaged = whenDamaged;
  }

  @Override
  public boolean tryRead(long[] mains, int[] subs, int count, @Nullable Bytes[] into) {
    var recent = statePublisher.state().recent();
    for (int i = 0; i < count; i++) {
      into[i] = recent.find(mains[i], subs[i]);
    }
    cache.findAll(mains, subs, count, into);
    for (int i = 0; i < count; i++) {
      if (into[i] == null) {
        return false;
      }
    }
    return true;
  }

  @Override
  public void read(long[] mains, int[] subs, int count, @Nullable Bytes[] into) {
    if (tryRead(mains, subs, count, into)) {
      return;
    }
    List<Miss> misses = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      if (into[i] == null) {
        misses.add(new Miss(mains[i], subs[i], i));
      }
    }
    fetch(misses, into);
    boolean mayEvict = isWorthEvicting(misses.size(), count);
    for (Miss miss : misses) {
      Bytes record = into[miss.position()];
      if (record != null) {
        cache.read(miss.main(), miss.sub(), record, mayEvict, () -> isCurrent(miss, record));
      }
    }
  }

  @Override
  public @Nullable Bytes readReplaced(long main, int sub, boolean mayBlock) {
    // A watcher that keeps up reads a previous value once, which is no reason to keep it.
    Bytes young = statePublisher.state().recent().find(main, sub);
    @Nullable Bytes[] into = {young != null ? young : cache.find(main, sub, mayBlock)};
    if (into[0] == null && mayBlock) {
      fetch(Arrays.asList(new Miss(main, sub, 0)), into);
      Bytes record = into[0];
      if (record != null) {
        cache.readReplaced(main, sub, record);
      }
    }
    return into[0];
  }

  @Override
  public @Nullable Bytes findCached(long main, int sub) {
    return cache.find(main, sub, false);
  }

  @Override
  public boolean isCached(long main, int sub) {
    return cache.has(main, sub);
  }

  @Override
  public void replaced(long main, int sub) {
    cache.replaced(main, sub);
  }

  private boolean isCurrent(Miss miss, Bytes record) {
    try (StateView view = StateView.pin(statePublisher)) {
      KeyRecord newest = view.keys().get(KeyValueFormat.key(record), IndexReader.LATEST);
      return newest != null && newest.modRevision() == miss.main() && newest.sub() == miss.sub();
    }
  }

  /** Reads the records listed in {@code misses} from the engine. */
  private void fetch(List<Miss> misses, @Nullable Bytes[] into) {
    // Sort the lookups, because engines are fastest when keys are read in order.
    Collections.sort(misses);
    List<Bytes> keys = new ArrayList<>(misses.size());
    misses.forEach(miss -> keys.add(RevisionKey.encode(miss.main(), miss.sub(), false)));
    try (StorageView view = engine.view()) {
      view.get(
          Tables.REVISIONS,
          keys,
          (i, value) -> into[misses.get(i).position()] = FORMAT.open(keys.get(i), value));
      checkNoneMissing(misses, into);
    } catch (StorageException.Damaged damaged) {
      whenDamaged.accept(damaged);
      throw damaged;
    }
  }

  /**
   * Reports damage if a record at or above the compact revision is missing. Such a record must
   * exist: only compaction removes records, and it publishes the new compact revision first.
   * Unpublished records are skipped: only the apply lane reads them, and it looks them up
   * separately.
   */
  private void checkNoneMissing(List<Miss> misses, @Nullable Bytes[] found) {
    State state = statePublisher.state();
    for (Miss miss : misses) {
      if (found[miss.position()] == null
          && miss.main() >= state.compactRevision()
          && miss.main() <= state.revision()) {
        throw new StorageException.Damaged(
            "the record of revision "
                + miss.main()
                + "."
                + miss.sub()
                + " is missing from table 'revisions'");
      }
    }
  }

  /**
   * Whether this read may add its records to a full cache, which evicts other records. Ordinary
   * reads always may, but reads that look like a scan may do so only occasionally. Otherwise a
   * large scan would flush the whole cache, and the evictions would cost about as much as the scan
   * itself. Records that are scanned repeatedly still get cached after a few scans.
   */
  private boolean isWorthEvicting(int misses, int count) {
    return misses < Math.max(Scale.count(SCAN_MISSES_MIN), count - count / 8)
        || Math.floorMod(scans.getAndIncrement(), SCANS_PER_KEPT) == 0;
  }

  private record Miss(long main, int sub, int position) implements Comparable<Miss> {
    @Override
    public int compareTo(Miss other) {
      return main != other.main ? Long.compare(main, other.main) : Integer.compare(sub, other.sub);
    }
  }
}
