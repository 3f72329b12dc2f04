// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.records;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;

import io.cairn.environment.SystemTime;
import io.cairn.environment.ThreadLanes;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValueFormat;
import java.nio.ByteBuffer;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.ZZ_Result;
import org.openjdk.jcstress.infra.results.Z_Result;

/** A reader that takes no lock finds a whole record or none. Unlisted outcomes are failures. */
public final class RecordsStress {
  private RecordsStress() {}

  /** All samples share one small cache, so it keeps evicting records and rebuilding its table. */
  @JCStressTest
  @State
  @Outcome(id = "true, true", expect = ACCEPTABLE)
  public static class ValueCacheEvicts {
    private static final ValueCache CACHE = new ValueCache(0);
    private static final AtomicLong NEWEST = new AtomicLong();

    @Actor
    public void insert() {
      long revision = NEWEST.incrementAndGet();
      CACHE.insert(revision, 0, recordOf(revision));
    }

    @Actor
    public void find(ZZ_Result result) {
      long newest = NEWEST.get();
      result.r1 = isWholeOrAbsent(CACHE.find(newest, 0), newest);
      long older = newest - ThreadLocalRandom.current().nextInt(1024);
      @Nullable Bytes[] found = new Bytes[1];
      CACHE.findAll(new long[] {older}, new int[1], 1, found);
      result.r2 = isWholeOrAbsent(found[0], older);
    }
  }

  /** The writer appends to the array that the reader holds, and then releases it. */
  @JCStressTest
  @State
  @Outcome(id = "true", expect = ACCEPTABLE)
  public static class RecentLogPublishes {
    private final RecentLog log = new RecentLog(0, 256, 256);

    @Actor
    public void append() {
      for (long revision = 1; revision <= 4; revision++) {
        var _ = log.appendPut(KeyRange.ZERO, 1, revision, 0, revision, recordOf(revision), 0);
        log.flushed(log.publish().end());
      }
    }

    @Actor
    public void find(Z_Result result) {
      RecentView view = log.published();
      long last = view.lastRevision();
      Bytes found = view.find(last, 0);
      result.r1 =
          found == null ? last == 0 : KeyValueFormat.decode(found).value().equals(recordOf(last));
    }
  }

  /** The writer fills, marks, sweeps and frees off-heap memory that the reader copies from. */
  @JCStressTest
  @State
  @Outcome(id = "true", expect = ACCEPTABLE)
  public static class CacheShardSweeps {
    private static final ThreadLanes LANES = new ThreadLanes(AssertionError::new);
    private static final CacheShard SHARD =
        new CacheShard(new SegmentSupply(LANES, LANES.lane("background"), new SystemTime()), 4096);
    private static final AtomicLong NEWEST = new AtomicLong();

    @Actor
    public void insert() {
      long revision = NEWEST.incrementAndGet();
      var _ = SHARD.tidy(4 << 20, revision);
      SHARD.insert(revision, 0, recordOf(revision), true);
      SHARD.replaced(revision - ThreadLocalRandom.current().nextInt(8192), 0);
    }

    @Actor
    public void find(Z_Result result) {
      long revision = NEWEST.get() - ThreadLocalRandom.current().nextInt(8192);
      result.r1 = isWholeOrAbsent(SHARD.find(revision, 0), revision);
    }
  }

  private static boolean isWholeOrAbsent(@Nullable Bytes found, long revision) {
    return found == null || found.equals(recordOf(revision));
  }

  private static Bytes recordOf(long revision) {
    return Bytes.of(ByteBuffer.allocate(64).putLong(0, revision).putLong(56, revision).array());
  }
}
