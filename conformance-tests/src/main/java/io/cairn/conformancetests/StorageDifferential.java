// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import io.cairn.spi.storage.StorageBackend;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the same random work on several backends, and compares each with a naive model at every
 * step. The work includes batches, scans and look-ups in views of any age, failed commits,
 * barriers, reclaims, reopening without a barrier, and copying one engine into another.
 *
 * <p>{@code StorageConformance} compares one backend with the model. The model leaves some results
 * undefined, such as which kind of error is thrown. For those results, this suite compares the
 * backends with each other.
 */
public abstract class StorageDifferential {
  private static final int STEPS = 150;

  /** How long to keep trying fresh seeds, as in {@code -Dcairn.differential.seconds=3600}. */
  private static final Duration TIME_LIMIT =
      Duration.ofSeconds(Long.getLong("cairn.differential.seconds", 0));

  @TempDir Path temporary;

  /** Returns the backends to compare. The suite opens several engines with each backend. */
  protected abstract List<StorageBackend> backends();

  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("io.cairn.conformancetests.Seeds#ofThisRun")
  void backendsAgreeOnRandomWork(long seed) {
    new SideBySide(seed, backends(), temporary).run(STEPS);
  }

  @Test
  void backendsAgreeUntilTheTimeLimit() {
    long end = System.nanoTime() + TIME_LIMIT.toNanos();
    SplittableRandom seeds = new SplittableRandom();
    int round = 0;
    do {
      long seed = seeds.nextLong(Long.MAX_VALUE);
      try {
        new SideBySide(seed, backends(), temporary.resolve("round-" + round++)).run(STEPS);
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("repeat with -Dcairn.seed=" + seed, e);
      }
    } while (System.nanoTime() < end);
  }
}
