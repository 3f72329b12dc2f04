// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import static org.assertj.core.api.Assertions.assertThatCode;

import io.cairn.conformancetests.explore.Explorer;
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
 * Runs the same random histories on several backends, and compares each with the model of {@link
 * Explorer}. {@link StorageConformance} does that and more for one backend.
 */
public abstract class StorageDifferential {
  private static final int HISTORIES = 3;

  /** How long to keep trying fresh seeds, as in {@code -Dcairn.differential.seconds=3600}. */
  private static final Duration TIME_LIMIT =
      Duration.ofSeconds(Long.getLong("cairn.differential.seconds", 0));

  @TempDir Path temporary;

  /** Returns the backends to compare. The suite opens several engines with each backend. */
  protected abstract List<StorageBackend> backends();

  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("io.cairn.conformancetests.Seeds#ofThisRun")
  void backendsAgreeOnRandomWork(long seed) {
    explore(seed);
  }

  @Test
  void backendsAgreeUntilTheTimeLimit() {
    long end = System.nanoTime() + TIME_LIMIT.toNanos();
    SplittableRandom seeds = new SplittableRandom();

    do {
      long seed = seeds.nextLong(Long.MAX_VALUE);
      try {
        explore(seed);
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("repeat with -Dcairn.seed=" + seed, e);
      }
    } while (System.nanoTime() < end);
  }

  private void explore(long seed) {
    for (StorageBackend backend : backends()) {
      assertThatCode(() ->
              new Explorer(backend, temporary, NativeLibraries.directory())
                  .explore(seed, HISTORIES))
          .as(backend.descriptor().name())
          .doesNotThrowAnyException();
    }
  }
}
