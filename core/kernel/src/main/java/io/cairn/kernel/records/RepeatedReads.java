// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.records;

import io.cairn.internal.Scale;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Detects that the same records are read from the engine again and again. Only then is history
 * worth spare memory, and only then are current values worth it where it is scarce.
 *
 * <p>A hit saves one lookup, whatever the size of the record. So the larger a record is, the sooner
 * a read must follow the last one to count as a repeat. This is the five-minute rule of Gray and
 * Putzolu.
 *
 * <p>This class samples about one record per 256 KiB. The choice depends on the revision, so a
 * given record is either always or never sampled. Each repeated read of a sampled record earns 4
 * MiB of credit (16 times 256 KiB). Each read costs its size, and records are admitted while the
 * balance is positive. So all records are admitted if at least one read in sixteen is a repeat, and
 * otherwise none.
 */
@ThreadSafe
final class RepeatedReads {
  private static final int SAMPLE_BYTES = 256 << 10;
  private static final long REPEAT_CREDIT_BYTES = 16L * SAMPLE_BYTES;
  private static final long CREDIT_BYTES_MAX = 8 * REPEAT_CREDIT_BYTES;

  /** The sample table has 2^SAMPLES_BITS slots, which is enough to cover 8 GiB of records. */
  private static final int SAMPLES_BITS = 15;

  /**
   * A record of 500 bytes is worth its memory if it is read once a minute, and one of 10 kB every
   * three seconds.
   */
  private static final long BREAK_EVEN_BYTE_MILLIS = 30_000_000;

  private static final long NANOS_PER_MILLI = 1_000_000;

  private final TimeSource time;

  private final AtomicLong creditBytes = new AtomicLong();

  // The sample table, which is created on first use and guarded by this object's lock. Each element
  // holds a record's fingerprint, and the time in milliseconds at which the record was read.
  private long @Nullable [] samples;

  RepeatedReads(TimeSource time) {
    this.time = time;
  }

  /** Registers a read of a record from the engine, and returns whether such reads repeat. */
  boolean includes(long main, int sub, int length) {
    long hash = mix(mix(main) + sub);
    boolean isRepeat = (hash & (Scale.bytes(SAMPLE_BYTES) - 1)) < length && isRepeat(hash, length);
    return creditBytes.accumulateAndGet(
            (isRepeat ? REPEAT_CREDIT_BYTES : 0) - length,
            (credit, change) -> Math.clamp(credit + change, -CREDIT_BYTES_MAX, CREDIT_BYTES_MAX))
        > 0;
  }

  private synchronized boolean isRepeat(long hash, int length) {
    if (samples == null) {
      samples = new long[1 << SAMPLES_BITS];
    }
    int slot = (int) (hash >>> (Long.SIZE - SAMPLES_BITS));
    int fingerprint = (int) (hash / SAMPLE_BYTES) | 1;
    int millis = (int) Math.floorDiv(time.nanos(), NANOS_PER_MILLI);
    long before = samples[slot];
    samples[slot] = (long) fingerprint << Integer.SIZE | Integer.toUnsignedLong(millis);
    return (int) (before >>> Integer.SIZE) == fingerprint
        && Integer.toUnsignedLong(millis - (int) before) * length <= BREAK_EVEN_BYTE_MILLIS;
  }

  private static long mix(long value) {
    long h = value * 0x9e37_79b9_7f4a_7c15L;
    h = (h ^ (h >>> 32)) * 0xd6e8_feb8_6659_fd93L;
    return h ^ (h >>> 32);
  }
}
