// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.records;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;

import io.cairn.environment.SystemTime;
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
import org.openjdk.jcstress.infra.results.Z_Result;

/** A reader that takes no lock finds a whole record or none. Unlisted outcomes are failures. */
public final class RecordsStress {
  private RecordsStress() {}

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
  public static class CacheQueueSweeps {
    private static final CacheQueue QUEUE = new CacheQueue(1 << 10, new SystemTime());
    private static final AtomicLong NEWEST = new AtomicLong();

    @Actor
    public void insert() {
      long revision = NEWEST.incrementAndGet();
      QUEUE.insert(
          revision,
          0,
          recordOf(revision),
          revision % 4096 == 0 ? 0 : 8 << 10,
          true,
          CacheQueue.Demand.NONE);
    }

    @Actor
    public void find(Z_Result result) {
      long revision = NEWEST.get() - ThreadLocalRandom.current().nextInt(100);
      result.r1 = isWholeOrAbsent(QUEUE.find(revision, 0, true), revision);
    }
  }

  private static boolean isWholeOrAbsent(@Nullable Bytes found, long revision) {
    return found == null || found.equals(recordOf(revision));
  }

  private static Bytes recordOf(long revision) {
    return Bytes.of(ByteBuffer.allocate(64).putLong(0, revision).putLong(56, revision).array());
  }
}
