// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.records;

import io.cairn.spi.environment.Scale;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether to spend additional memory on caching a record read from the engine. Caching pays
 * off only if the same records are read repeatedly; a scan that reads each record once should take
 * no memory.
 *
 * <p>This class samples about one record per 256 KiB. The choice depends on the revision, so a
 * given record is either always or never sampled. Each repeated read of a sampled record earns 4
 * MiB of credit (16 times 256 KiB). Admitting a record to the cache costs its size in credit, and
 * admission stops when the credit runs out. So if at least one read in sixteen is a repeat, all
 * records are admitted.
 */
@ThreadSafe
final class CacheAdmission {
  private static final int SAMPLE_BYTES = 256 << 10;
  private static final long REPEAT_CREDIT_BYTES = 16L * SAMPLE_BYTES;
  private static final long CREDIT_BYTES_MAX = 8 * REPEAT_CREDIT_BYTES;

  /** The sample table has 2^SAMPLES_BITS slots, which is enough to cover 8 GiB of records. */
  private static final int SAMPLES_BITS = 15;

  private static final long NANOS_PER_SECOND = 1_000_000_000;

  private final TimeSource time;
  private final long windowSeconds;
  private final AtomicLong creditBytes = new AtomicLong();

  // The sample table, which is created on first use and guarded by this object's lock. Each element
  // holds a record's fingerprint, and the time in seconds at which the record was read.
  private long @Nullable [] samples;

  /**
   * Creates the admission policy. A read counts as a repeat if the same record was read within the
   * last {@code windowNanos}.
   */
  CacheAdmission(TimeSource time, long windowNanos) {
    this.time = time;
    this.windowSeconds = windowNanos / NANOS_PER_SECOND;
  }

  /** Registers a read of a record from the engine, and returns whether to cache the record. */
  boolean admits(long main, int sub, int length) {
    long hash = mix(mix(main) + sub);
    if ((hash & (Scale.bytes(SAMPLE_BYTES) - 1)) < length && isRepeat(hash)) {
      creditBytes.updateAndGet(credit -> Math.min(CREDIT_BYTES_MAX, credit + REPEAT_CREDIT_BYTES));
    }
    return creditBytes.get() > 0 && creditBytes.getAndAdd(-length) > 0;
  }

  private synchronized boolean isRepeat(long hash) {
    if (samples == null) {
      samples = new long[1 << SAMPLES_BITS];
    }
    int slot = (int) (hash >>> (Long.SIZE - SAMPLES_BITS));
    int fingerprint = (int) (hash / SAMPLE_BYTES) | 1;
    int second = (int) Math.floorDiv(time.nanos(), NANOS_PER_SECOND);
    long before = samples[slot];
    samples[slot] = (long) fingerprint << Integer.SIZE | Integer.toUnsignedLong(second);
    return (int) (before >>> Integer.SIZE) == fingerprint && second - (int) before <= windowSeconds;
  }

  private static long mix(long value) {
    long h = value * 0x9e37_79b9_7f4a_7c15L;
    h = (h ^ (h >>> 32)) * 0xd6e8_feb8_6659_fd93L;
    return h ^ (h >>> 32);
  }
}
